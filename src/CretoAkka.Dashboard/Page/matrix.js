// Observer by peer: a fault that only some see is a pattern here, and nowhere else.

import { byId, el, List, setAttribute, setClass, setText } from "./dom.js";
import { byName, plural, time } from "./format.js";
import { detour, isTroubled, positionOf } from "./circuit.js";

// Peers that this node does not know have so many columns at most: who names more of them is not to fill the page.
const MOST_UNKNOWN = 50;

// With more peers a cell is a shape and a colour, with its word to point at, and whoever is in trouble comes first.
const FEW = 6;

export class Matrix {
  constructor(root, choose) {
    this.root = root;
    const [head, body] = [el("tr"), el("tbody")];
    const column = (peer) => ({ root: el("th", { scope: "col", title: peer }, el("span", {}, peer)) });
    this.columns = new List(head, column, el("th", { scope: "col", class: "corner" }, "observer"));
    this.rows = new List(body, (stream) => new Row(() => choose(stream)));
    root.append(el("table", { class: "matrix" },
      el("caption", { class: "hidden-text" }, "The state of each node's circuit to each peer"),
      el("thead", {}, head), body));
  }

  render(streams, chosen, own) {
    // A node that has not said its name yet has no column: the others may know it by its name.
    const names = new Set(streams.filter((s) => s === own || s.heardAt !== null).map((s) => s.said));
    for (const c of own.state?.circuits ?? []) names.add(c.peer);
    const unknown = new Set(streams.flatMap((s) => (s.state?.circuits ?? []).map((c) => c.peer)));
    const others = [...unknown].filter((peer) => !names.has(peer)).sort(byName);
    const known = [...names, ...others.slice(0, MOST_UNKNOWN)].sort(byName);
    const more = Math.max(0, others.length - MOST_UNKNOWN);
    const hidden = `Not shown: ${plural(more, "peer", "peers")} that ${own.name} does not know.`;
    setText(byId("matrix-more"), more ? hidden : "");
    const isDense = known.length > FEW;
    const [rows, peers] = isDense ? troubledFirst(streams, known) : [streams, known];
    this.root.style.setProperty("--peers", peers.length);
    setClass(this.root, isDense ? "scroll dense" : "scroll");
    this.columns.show(peers, (peer) => peer);
    this.rows.show(rows, (stream) => stream, (row, stream) => row.fill(stream, peers, stream === chosen));
  }
}

class Row {
  constructor(choose) {
    this.name = el("span", { class: "who" });
    this.flow = el("span", { class: "flow" });
    this.button = el("button", { type: "button", class: "row", onclick: choose }, this.name, this.flow);
    this.root = el("tr");
    this.cells = new List(this.root, newCell, el("th", { scope: "row" }, this.button));
  }

  fill(stream, peers, isChosen) {
    const down = stream.state && !stream.state.running;
    setAttribute(this.button, "aria-pressed", isChosen);
    setClass(this.root, `${isChosen ? "chosen " : ""}${stream.flow === "live" ? "" : "faded"}`);
    setText(this.name, stream.name);
    setText(this.flow, flowText(stream));
    setClass(this.flow, `flow ${flowClass(stream)}`);
    setAttribute(this.flow, "title", stream.state?.notReady ?? null);
    const of = new Map((stream.state?.circuits ?? []).map((c) => [c.peer, c]));
    this.cells.show(peers, (peer) => peer, ({ root, word, more }, peer) => {
      const circuit = of.get(peer);
      const isSelf = peer === stream.said;
      const position = circuit && positionOf(circuit);
      const text = position?.word ?? (isSelf ? "itself" : down ? "down" : "–");
      setText(word, text);
      setText(more, circuit ? extra(circuit, stream.age) : "");
      setClass(root, position ? `tone-${position.tone}` : isSelf ? "self" : "tone-none");
      setAttribute(root, "title", `${stream.name} to ${peer}: ${text}${circuit?.via ? ` ${detour(circuit)}` : ""}`);
    });
  }
}

function newCell() {
  const [word, more] = [el("span", { class: "word" }), el("span", { class: "more" })];
  return { root: el("td", {}, el("span", { class: "pill" }, word, more)), word, more };
}

// First the observers with the most peers in trouble, and the peers that have trouble with the most observers.
function troubledFirst(streams, peers) {
  const [reporting, reported] = [new Map(), new Map()];
  for (const stream of streams) {
    const troubled = (stream.state?.circuits ?? []).filter(isTroubled);
    reporting.set(stream, troubled.length);
    for (const { peer } of troubled) reported.set(peer, (reported.get(peer) ?? 0) + 1);
  }
  const most = (all, counts) => all.toSorted((a, b) => (counts.get(b) ?? 0) - (counts.get(a) ?? 0));
  return [most(streams, reporting), most(peers, reported)];
}

export function flowClass({ state, flow }) {
  if (state && !state.running) return "down";
  return flow === "live" && state.notReady ? "unready" : flow;
}

export function flowText(stream) {
  if (stream.flow === "none") return "not connected";
  if (stream.flow === "refused") return "refuses this page";
  if (stream.flow === "wrong") return "not understood";
  if (stream.flow === "stale") return `stale ${time(Math.floor(stream.silence))}`;
  return !stream.state.running ? "down" : stream.state.notReady ? "not ready" : "live";
}

function extra(circuit, age) {
  if (circuit.via) return detour(circuit);
  if (circuit.state !== "Open" || circuit.changesIn === null) return "";
  return `retry in ${wholeSeconds(circuit.changesIn - age)}`;
}

const wholeSeconds = (left) => (left >= 90 ? time(left) : `${Math.max(0, Math.ceil(left))} s`);
