// One card a peer: everything its circuit, its latencies and its queue say.

import { el, setClass, setHidden, setText } from "./dom.js";
import { bytes, byName, count, countdown, plural, time } from "./format.js";
import { isTroubled, positionOf, silence, whyOf, worst } from "./circuit.js";
import { figuresOf } from "./figures.js";
import { sinceOf, whatToDo } from "./trouble.js";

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
  constructor(root, buttons, details) {
    this.root = root;
    this.details = details;
    details.addEventListener("click", () =>
      details.setAttribute("aria-pressed", details.getAttribute("aria-pressed") !== "true"));
    this.buttons = buttons;
    this.cards = new Map();
    this.touchedAt = -STILL;
    for (const kind of ["pointermove", "pointerdown", "focusin", "keydown"])
      root.addEventListener(kind, () => (this.touchedAt = performance.now()));
  }

  // runbook: that of the page's own node; another may name any address.
  render(stream, runbook) {
    const circuits = [...(stream?.state?.circuits ?? [])].sort(worst);
    const peers = circuits.map((c) => c.peer);
    const key = JSON.stringify([stream?.base, stream?.state?.running, [...peers].sort(byName)]);
    if (key !== this.key) this.build(stream, circuits);
    else if (performance.now() - this.touchedAt > STILL) this.arrange(peers);
    this.key = key;
    const isMany = peers.length > FEW;
    setHidden(this.details, !isMany);
    setClass(this.root, isMany && this.details.getAttribute("aria-pressed") !== "true" ? "cards brief" : "cards");
    for (const circuit of circuits) this.cards.get(circuit.peer).fill(circuit, stream, runbook);
  }

  // The worst first. Only cards that must move do, and the focus stays where it is.
  arrange(peers) {
    const focused = document.activeElement;
    let place = this.root.firstElementChild;
    for (const peer of peers) {
      const card = this.cards.get(peer).root;
      if (card === place) place = place.nextElementSibling;
      else this.root.insertBefore(card, place);
    }
    if (this.root.contains(focused) && focused !== document.activeElement) focused.focus({ preventScroll: true });
  }

  build(stream, circuits) {
    this.cards = new Map(circuits.map((c) => [c.peer, new Card(c.peer, this.buttons(stream, c.peer))]));
    this.root.replaceChildren(...[...this.cards.values()].map((card) => card.root));
    if (circuits.length === 0) {
      const why = stream?.state?.running === false
        ? `${stream.state.node} is down, so the state of its peers is unknown.`
        : "No peers yet. A peer appears here when it is added or first used.";
      this.root.replaceChildren(el("p", { class: "empty" }, stream?.state ? why : "Connecting to the node."));
    }
  }
}

class Card {
  constructor(peer, buttons) {
    this.fields = {};
    this.state = el("span", { class: "pill" });
    this.mode = el("span", { class: "tag" });
    this.flags = el("span", { class: "flags" });
    this.left = el("strong", { class: "left" });
    this.before = el("span");
    this.what = el("span");
    this.fillBar = el("span", { class: "fill" });
    this.trouble = el("p", { class: "since" });
    this.address = el("p", { class: "note address" });
    this.buttons = buttons;
    this.root = el("article", { class: "panel card", "aria-label": peer },
      el("header", {}, el("h3", {}, peer), this.mode, this.state),
      this.trouble,
      (this.now = el("div", { class: "now" },
        this.before, this.left, this.what, el("span", { class: "track" }, this.fillBar))),
      this.address,
      this.flags,
      (this.figures = el("dl", { class: "figures" })),
      (this.queues = this.queue()),
      el("p", { class: "note foot" }, (this.foot = el("span"))),
      buttons?.root);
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

  fill(circuit, stream, runbook) {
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
    setText(this.before, left === null && circuit.state === "Closed" ? "closed for" : "");
    setHidden(this.before, this.before.textContent === "");
    setText(this.left, left === null ? time(Math.floor(spent)) : countdown(left));
    setText(this.what, nextOf(circuit));
    const share = left === null ? 0 : left / (left + spent || 1);
    this.fillBar.style.width = `${(100 * share).toFixed(1)}%`;
    setHidden(this.fillBar.parentNode, left === null);
  }

  fillTrouble(circuit, now, runbook) {
    const what = circuit.trouble ? [whyOf(circuit.trouble), sinceOf(circuit.trouble, now)].filter(Boolean) : [];
    const key = JSON.stringify([what, circuit.trouble?.alert, runbook]);
    if (key !== this.told) {
      const help = whatToDo(runbook, circuit.trouble?.alert);
      this.trouble.replaceChildren(...[what.length > 0 && el("span", {}, what.join(", ")), help].filter(Boolean));
      setHidden(this.trouble, !this.trouble.hasChildNodes());
    }
    this.told = key;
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
    return `${timed ? "until open again, " : ""}${circuit.probesSucceeded} of ${circuit.successThreshold} `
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
