// Who is in trouble, the worst first: since when, where, what it did lately, and what to do.

import { el, setHidden } from "./dom.js";
import {
  detour, isReached, isTroubled, lately, positionOf, silence, undelivered, whyOf, withoutClients, worst,
} from "./circuit.js";
import { plural, time, when } from "./format.js";

const SHOWN = 5;
const MOST_NAMED = 3;
// A user of the packages does not have this file, so the node serves a copy.
const DEFAULT_RUNBOOK = "docs/runbook.md";

export class Troubles {
  constructor(root, list) {
    this.root = root;
    this.list = list;
  }

  render(streams, own) {
    const blind = blindOf(streams);
    const all = troublesOf(streams, own, blind);
    this.count = all.length;
    setHidden(this.root, all.length === 0);
    const rows = all.slice(0, SHOWN).map((trouble) => textsOf(trouble, streams, blind, own.state?.runbook));
    const more = all.length - rows.length;
    const key = JSON.stringify([rows, more]);
    if (key === this.key) return;
    this.key = key;
    this.list.replaceChildren(...rows.map(row), more > 0 && el("li", { class: "note" }, `${more} more below`) || "");
  }
}

// One for each peer, however many nodes say so. The peer that most nodes have trouble with comes first.
function troublesOf(streams, own, blindStreams) {
  const isBlind = (stream) => blindStreams.has(stream);
  const of = new Map();
  for (const stream of [own, ...streams.filter((s) => s !== own && !isBlind(s)), ...streams.filter(isBlind)]) {
    for (const circuit of troubledOf(stream)) {
      const known = of.get(circuit.peer);
      if (known) known.observers.add(stream.name);
      else if (stream === own || !isBlind(stream))
        of.set(circuit.peer, { circuit, now: stream.now, isOwn: stream === own, observers: new Set([stream.name]) });
    }
  }
  const seen = [...of.values()].sort((a, b) =>
    b.observers.size - a.observers.size || b.isOwn - a.isOwn || worst(a.circuit, b.circuit));
  const blind = streams.filter((s) => s !== own && isBlind(s) && !of.has(s.said));
  return [...seen, ...blind.map((stream) => ({ blind: stream }))];
}

const troubledOf = (stream) =>
  stream.flow === "live" ? (stream.state?.circuits ?? []).filter(isTroubled) : [];

// A peer that is on a detour or loses messages is in trouble, but it is reached.
const isMissed = (circuit) => circuit.state !== "Closed" || circuit.suspected;

// Who has trouble with most others has it itself: that is one trouble, and not one for each of them.
// But a node is not to blame if no other node sees those peers either.
function blindOf(streams) {
  const running = streams.filter((stream) => stream.flow === "live" && stream.state?.running);
  const alive = new Set(running.flatMap(({ said, state }) =>
    [said, ...state.circuits.filter(isReached).map((circuit) => circuit.peer)]));
  return new Set(running.filter((stream) => {
    const missed = troubledOf(stream).filter(isMissed);
    return missed.length > 1 && missed.length > withoutClients(stream.state.circuits).length / 2
      && missed.some((circuit) => alive.has(circuit.peer));
  }));
}

const reachOf = ({ state }) =>
  `reaches ${state.circuits.filter((c) => !isMissed(c)).length} of ${plural(state.circuits.length, "peer", "peers")}`;

function textsOf({ circuit, now, observers, blind }, streams, blindStreams, runbook) {
  if (blind) {
    const word = blind.state.seemsCutOff ? "Cut off" : "Misses peers";
    return { peer: blind.name, word, tone: "half", why: `it ${reachOf(blind)}`, facts: [] };
  }
  const { trouble } = circuit;
  const position = positionOf(circuit);
  const itself = streams.find((s) => s.said === circuit.peer && blindStreams.has(s));
  return {
    peer: circuit.peer,
    word: position.word,
    tone: position.tone,
    why: trouble ? whyOf(trouble) : "",
    facts: [
      sinceOf(trouble, now),
      silence(circuit),
      undelivered(circuit) > 0 && `${plural(undelivered(circuit), "message", "messages")} undelivered`,
      lately(circuit),
      detour(circuit),
      streams.length > 1 && `seen by ${seenBy([...observers], streams.length)}`,
      itself && `${reachOf(itself)} itself`,
      hostOf(circuit.address),
    ].filter(Boolean),
    alert: trouble?.alert,
    runbook,
  };
}

// Of an actor's path, where its node is.
const hostOf = (path) => /@([^/]+)/.exec(path ?? "")?.[1] ?? path;

// now: by the clock of the node that says so.
export function sinceOf(trouble, now) {
  if (!trouble?.since) return "";
  const length = Math.max(0, (now - Date.parse(trouble.since)) / 1000);
  return `since ${when(trouble.since)}${length >= 60 ? ` (${time(length).replace(/ \d+ s$/, "")})` : ""}`;
}

export function seenBy(observers, nodes) {
  return observers.length <= MOST_NAMED ? observers.join(", ") : `${observers.length} of ${nodes} nodes`;
}

function row(texts) {
  return el("li", { class: `tone-${texts.tone}` },
    el("span", { class: "pill" }, texts.word),
    el("strong", { class: "peer" }, texts.peer),
    el("span", { class: "why" }, texts.why),
    whatToDo(texts.runbook, texts.alert),
    el("span", { class: "note" }, texts.facts.join(" · ")));
}

// The runbook is this node's own; of another node's word only the name of an alert is taken.
export function whatToDo(runbook, alert) {
  if (!runbook || !/^[A-Za-z]{1,40}$/.test(alert ?? "")) return null;
  const isBuiltIn = runbook === DEFAULT_RUNBOOK;
  const address = `${isBuiltIn ? new URL("runbook.html", import.meta.url) : runbook}#${alert.toLowerCase()}`;
  return isBuiltIn || /^https?:\/\//.test(runbook)
    ? el("a", { class: "help", href: address, target: "_blank", rel: "noopener noreferrer" }, `What to do: ${alert}`)
    : el("span", { class: "help" }, `What to do: ${address}`);
}
