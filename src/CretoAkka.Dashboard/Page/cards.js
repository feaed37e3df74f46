// One card a peer: everything its circuit, its latencies and its queue say.

import { el, List, setClass, setHidden, setText } from "./dom.js";
import { bytes, count, countdown, plural, time } from "./format.js";
import { isTroubled, positionOf, silence, whyOf, worst } from "./circuit.js";
import { figuresOf } from "./figures.js";
import { Help } from "./help.js";
import { sinceOf } from "./trouble.js";

const modeWords = new Map([
  ["Automatic", "automatic"], ["ObserveOnly", "observe-only"], ["Off", "mode off"], ["ForcedClosed", "forced closed"],
  ["Quarantined", "by evidence"],
]);

const classes = ["critical", "normal", "bulk"];

// Cards do not change places under the hand that is about to press one of their buttons.
const STILL = 5000;

// Of more peers than this, those that are well have a short card, until the reader asks for all details.
const FEW = 10;

export class Cards {
  constructor(root, control, details) {
    this.root = root;
    this.details = details;
    details.addEventListener("click", () =>
      details.setAttribute("aria-pressed", details.getAttribute("aria-pressed") !== "true"));
    this.control = control;
    this.empty = el("p", { class: "empty" });
    this.cards = new List(root, (circuit) => new Card(circuit.peer), this.empty);
    this.touchedAt = -STILL;
    for (const kind of ["pointermove", "pointerdown", "focusin", "keydown"])
      root.addEventListener(kind, () => (this.touchedAt = performance.now()));
  }

  // runbook: that of the page's own node; another may name any address.
  // unready: the reason for each node that is not ready. Its circuit cannot know that.
  render(stream, runbook, unready) {
    const withReadiness = (c) => (isTroubled(c) || !unready.has(c.peer) ? c
      : { ...c, trouble: { alert: "NotReady", cause: "None", why: unready.get(c.peer) } });
    const circuits = (stream.state?.circuits ?? []).map(withReadiness).sort(worst);
    if (performance.now() - this.touchedAt < STILL) {
      const places = new Map([...this.cards.views.keys()].map((peer, place) => [peer, place]));
      circuits.sort((a, b) => (places.get(a.peer) ?? places.size) - (places.get(b.peer) ?? places.size));
    }
    const control = stream.isOwn && this.control.isReady ? this.control : null;
    this.cards.show(circuits, (c) => c.peer, (card, circuit) => card.fill(circuit, stream, runbook, control));
    setText(this.empty, circuits.length > 0 ? "" : whyEmpty(stream));
    setHidden(this.empty, circuits.length > 0);
    const isMany = circuits.length > FEW;
    setHidden(this.details, !isMany);
    setClass(this.root, isMany && this.details.getAttribute("aria-pressed") !== "true" ? "cards brief" : "cards");
  }
}

function whyEmpty({ state, refusal }) {
  if (!state) return refusal ? "The node refuses this page." : "Connecting to the node.";
  return state.running
    ? "No peers yet. A peer appears here when it is added or first used."
    : `${state.node} is down, so the state of its peers is unknown.`;
}

class Card {
  constructor(peer) {
    this.fields = {};
    this.state = el("span", { class: "pill" });
    this.mode = el("span", { class: "tag" });
    this.flags = el("span", { class: "flags" });
    this.left = el("strong", { class: "left" });
    this.before = el("span");
    this.what = el("span");
    this.fillBar = el("span", { class: "fill" });
    this.why = el("span");
    this.help = new Help();
    this.trouble = el("p", { class: "since" }, this.why, this.help.root);
    this.address = el("p", { class: "note address" });
    this.root = el("article", { class: "panel card", "aria-label": peer },
      el("header", {}, el("h3", {}, peer), this.mode, this.state),
      this.trouble,
      (this.now = el("div", { class: "now" },
        this.before, this.left, this.what, el("span", { class: "track" }, this.fillBar))),
      this.address,
      this.flags,
      (this.figures = el("dl", { class: "figures" })),
      (this.queues = this.queue()),
      el("p", { class: "note foot" }, (this.foot = el("span"))));
  }

  queue() {
    const columns = ["waiting", "in flight", "superseded", "expired", "delivered"];
    return el("table", { class: "queue" },
      el("caption", { class: "hidden-text" }, "Messages by class"),
      el("thead", {}, el("tr", {}, el("th", { scope: "col" }, "queue"),
        columns.map((c) => el("th", { scope: "col" }, c)))),
      el("tbody", {}, classes.map((name) => el("tr", {}, el("th", { scope: "row" }, name),
        columns.map((c) => (this.fields[name + c] = el("td")))))));
  }

  // control: null if the card has no buttons.
  fill(circuit, stream, runbook, control) {
    const position = positionOf(circuit);
    setText(this.state, position.word);
    setClass(this.state, `pill tone-${position.tone}`);
    const isWell = isTroubled(circuit) ? "" : " well";
    setClass(this.root, `panel card tone-${position.tone}${isWell}${stream.flow === "live" ? "" : " faded"}`);
    setText(this.mode, modeWords.get(circuit.mode) ?? "by an operator");
    setHidden(this.mode, circuit.mode === "Automatic");
    this.fillNow(circuit, stream.age);
    this.fillTrouble(circuit, stream.now, runbook);
    this.fillFlags(circuit);
    this.fillFigures(circuit);
    setHidden(this.queues, Boolean(circuit.onlyCalls));
    for (const name of classes) this.fillQueue(name, circuit[name]);
    setText(this.foot, footOf(circuit));
    setHidden(this.foot.parentNode, this.foot.textContent === "");
    if (!control) this.buttons?.root.remove();
    else if (!this.buttons?.root.parentNode) this.root.append((this.buttons = control.buttonsFor(circuit.peer)).root);
    this.buttons?.fill(circuit);
  }

  fillFigures(circuit) {
    const figures = figuresOf(circuit);
    if (figures !== this.shown)
      this.figures.replaceChildren(...figures.map(([label]) => el("div", {}, el("dt", {}, label), el("dd"))));
    this.shown = figures;
    figures.forEach(([, read], i) => setText(this.figures.children[i].lastChild, read(circuit)));
  }

  // What time, or probes, will do next.
  fillNow(circuit, age) {
    setHidden(this.now, circuit.suspected); // Its circuit is closed, but that is no good news.
    const left = circuit.changesIn === null ? null : Math.max(0, circuit.changesIn - age);
    const spent = circuit.timeInState + age;
    setText(this.before, left === null ? { Closed: "closed for", HalfOpen: "half-open for" }[circuit.state] ?? "" : "");
    setHidden(this.before, this.before.textContent === "");
    setText(this.left, left === null ? (spent < 1 ? "0 s" : time(Math.floor(spent))) : countdown(left));
    setText(this.what, nextOf(circuit));
    const share = left === null ? 0 : left / (left + spent || 1);
    this.fillBar.style.width = `${(100 * share).toFixed(1)}%`;
    setHidden(this.fillBar.parentNode, left === null);
  }

  fillTrouble(circuit, now, runbook) {
    const what = circuit.trouble ? [whyOf(circuit.trouble), sinceOf(circuit.trouble, now)].filter(Boolean) : [];
    setText(this.why, what.join(", "));
    this.help.fill(runbook, circuit.trouble?.alert);
    setHidden(this.trouble, !circuit.trouble);
    setText(this.address, circuit.address ?? "");
    setHidden(this.address, !circuit.address);
  }

  fillFlags(circuit) {
    const flags = [
      silence(circuit),
      circuit.evidence && "Proven faulty",
      circuit.needsRestart && "Restart this node or the peer: Akka.Remote has quarantined their connection",
      circuit.via && `Messages go via ${circuit.via}`,
      circuit.suspected && "Its circuit stays closed, because the quorum needs this peer",
      circuit.busy && "Busy: many messages wait for it, so send less",
    ].filter(Boolean);
    const key = flags.join("|");
    if (key === this.flagged) return;
    this.flagged = key;
    this.flags.replaceChildren(...flags.map((flag) => el("span", { class: "flag" }, flag)));
  }

  fillQueue(name, queue) {
    const f = this.fields;
    setText(f[name + "waiting"], count(queue.waiting));
    setText(f[name + "in flight"], count(queue.inFlight));
    setText(f[name + "superseded"], count(queue.superseded));
    setText(f[name + "expired"], count(queue.expired));
    setText(f[name + "delivered"], count(queue.delivered));
  }
}

function nextOf(circuit) {
  const timed = circuit.changesIn !== null;
  if (circuit.mode === "ForcedOpen") return timed ? "until it is tried again" : "open, until it is reset";
  if (circuit.mode === "ForcedClosed") return timed ? "until the force ends" : "until it is reset";
  if (circuit.mode === "Quarantined") return "in quarantine, until it is released";
  if (circuit.state === "Open") return "until it is tried again";
  if (circuit.state === "HalfOpen")
    return `${timed ? "until open again, " : "· "}${circuit.probesSucceeded} of ${circuit.successThreshold} `
      + "probes succeeded";
  return "";
}

// The name of the cause is for a reader who searches the log or the runbook.
function footOf({ trouble, onlyCalls, rejected, queuedBytes }) {
  const parts = [
    trouble && trouble.cause !== "None" && `cause: ${trouble.cause}`,
    !onlyCalls && rejected > 0 && `${plural(rejected, "call", "calls")} refused`,
    queuedBytes > 0 && `${bytes(queuedBytes)} waiting`,
  ];
  return parts.filter(Boolean).join(" · ");
}
