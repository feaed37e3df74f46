// One card a peer: everything its circuit, its latencies and its queue say.

import { el, setClass, setHidden, setText } from "./dom.js";
import { bytes, byName, count, countdown, percent, rate, time } from "./format.js";
import { isTroubled, latencies, positionOf, silence, undelivered, worst } from "./circuit.js";
import { sinceOf, whatToDo } from "./trouble.js";

const modeWords = new Map([
  ["Automatic", "automatic"], ["ObserveOnly", "observe-only"], ["Off", "mode off"], ["ForcedClosed", "forced closed"],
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
      el("div", { class: "now" }, this.before, this.left, this.what, el("span", { class: "track" }, this.fillBar)),
      this.trouble,
      this.address,
      this.flags,
      el("dl", { class: "figures" },
        this.figure("undelivered", "Undelivered"),
        this.figure("lost", "Lost, total"),
        this.figure("speed", "Messages/s"),
        this.figure("lately", "Success, 1 min"),
        this.figure("rate", "Success, total"),
        this.figure("failures", "Failures in a row"),
        this.figure("p50", "p50"),
        this.figure("p99", "p99"),
        this.figure("trips", "Trips"),
        this.figure("sessionTimeout", "Session timeout"),
        this.figure("callTimeout", "Call timeout"),
        this.figure("probes", "Probes in flight")),
      this.queue(),
      el("p", { class: "note foot" }, (this.foot = el("span"))),
      buttons?.root);
  }

  figure(name, label) {
    const value = (this.fields[name] = el("dd"));
    return el("div", {}, el("dt", {}, label), value);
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
    const f = this.fields;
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
    const { successRate = null, messagesPerSecond = null } = circuit.lately ?? {};
    setText(f.lately, successRate === null ? "–" : percent(successRate));
    setText(f.speed, messagesPerSecond === null ? "–" : rate(messagesPerSecond));
    setText(f.undelivered, count(undelivered(circuit)));
    setText(f.lost, Number.isFinite(circuit.lost) ? count(circuit.lost) : "–"); // Older nodes do not count them.
    setText(f.trips, count(circuit.trips));
    // Only a closed circuit counts them.
    const failures = circuit.state === "Closed" ? count(circuit.consecutiveFailures) : "–";
    setText(f.failures, `${failures} of ${circuit.failureThreshold}`);
    setText(f.probes, circuit.state === "HalfOpen"
      ? `${circuit.probesInFlight} of ${circuit.halfOpenMaxCalls}` : `– of ${circuit.halfOpenMaxCalls}`);
    setText(f.rate, circuit.successes + circuit.failures ? percent(circuit.successRate) : "–");
    const [p50, p99] = latencies(circuit);
    setText(f.p50, time(p50));
    setText(f.p99, time(p99));
    setText(f.sessionTimeout, time(circuit.sessionTimeout ?? null));
    setText(f.callTimeout, time(circuit.callTimeout ?? circuit.timeout));
    for (const name of classes) this.fillQueue(name, circuit[name]);
    setText(this.foot, footOf(circuit));
    this.buttons?.fill(circuit);
  }

  // What time, or probes, will do next.
  fillNow(circuit, age) {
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
    const since = sinceOf(circuit.trouble, now);
    const key = JSON.stringify([since, circuit.trouble?.alert, runbook]);
    if (key !== this.told) {
      const help = whatToDo(runbook, circuit.trouble?.alert);
      this.trouble.replaceChildren(...[since && el("span", {}, since), help].filter(Boolean));
      setHidden(this.trouble, !this.trouble.hasChildNodes());
    }
    this.told = key;
    setText(this.address, circuit.address ?? "");
    setHidden(this.address, !circuit.address);
  }

  fillFlags(circuit) {
    const flags = [
      silence(circuit),
      circuit.evidence && `Evidence: ${circuit.evidence}`,
      circuit.needsRestart && "Restart this node or the peer: Akka.Remote has quarantined their connection",
      circuit.via && `The direct link has failed: messages go via ${circuit.via}`,
      circuit.suspected && "Suspected: it fails, but its circuit stays closed",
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
  if (circuit.mode === "ForcedOpen") return timed ? "until half-open" : "open, until it is reset";
  if (circuit.mode === "ForcedClosed") return timed ? "until the force ends" : "until it is reset";
  if (circuit.mode === "Quarantined") return "in quarantine, until it is released";
  if (circuit.state === "Open") return "until half-open";
  if (circuit.state === "HalfOpen")
    return `${timed ? "until open again, " : ""}${circuit.probesSucceeded} of ${circuit.successThreshold} `
      + "probes succeeded";
  return "";
}

function footOf(circuit) {
  const parts = [
    circuit.cause === "None" ? null : circuit.cause,
    circuit.rejected ? `${count(circuit.rejected)} refused` : null,
    circuit.trickled ? `${count(circuit.trickled)} sent while open` : null,
    circuit.queuedBytes ? `${bytes(circuit.queuedBytes)} waiting` : null,
    circuit.session ? "session (its pings count as successes)" : "no session",
  ];
  return parts.filter(Boolean).join(" · ");
}
