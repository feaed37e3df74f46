// Observer by peer: a fault that only some see is a pattern here, and nowhere else.

import { byId, el, setClass, setText } from "./dom.js";
import { byName, plural, time } from "./format.js";
import { detour, isTroubled, positionOf } from "./circuit.js";

// Peers that this node does not know have so many columns at most: who names more of them is not to fill the page.
const MOST_UNKNOWN = 50;

// With more peers a cell is a shape and a colour, with its word to point at, and whoever is in trouble comes first.
const FEW = 10;

export class Matrix {
  constructor(root, choose) {
    this.root = root;
    this.choose = choose;
    this.shape = "";
    this.cells = new Map();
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
    const shape = JSON.stringify([rows.map((s) => s.name), peers]);
    if (shape !== this.shape) this.build(rows, peers, isDense);
    this.shape = shape;
    for (const stream of rows) this.fill(stream, peers, stream === chosen);
  }

  build(streams, peers, isDense) {
    this.cells.clear();
    const head = el("tr", {}, el("th", { scope: "col", class: "corner" }, "observer"),
      peers.map((peer) => el("th", { scope: "col", title: peer }, el("span", {}, peer))));
    const rows = streams.map((stream) => {
      const name = el("span", { class: "who" }, stream.name);
      const flow = el("span", { class: "flow" });
      const button = el("button", { type: "button", class: "row", onclick: () => this.choose(stream) }, name, flow);
      const cells = peers.map((peer) => {
        const word = el("span", { class: "word" });
        const more = el("span", { class: "more" });
        const cell = el("td", {}, el("span", { class: "pill" }, word, more));
        return { peer, cell, word, more };
      });
      this.cells.set(stream, { button, flow, cells });
      return el("tr", {}, el("th", { scope: "row" }, button), cells.map((c) => c.cell));
    });
    this.root.style.setProperty("--peers", peers.length);
    setClass(this.root, isDense ? "scroll dense" : "scroll");
    this.root.replaceChildren(el("table", { class: "matrix" },
      el("caption", { class: "hidden-text" }, "The state of each node's circuit to each peer"),
      el("thead", {}, head), el("tbody", {}, rows)));
  }

  fill(stream, peers, isChosen) {
    const { button, flow, cells } = this.cells.get(stream);
    const down = stream.state && !stream.state.running;
    button.setAttribute("aria-pressed", isChosen);
    setClass(button.closest("tr"), `${isChosen ? "chosen " : ""}${stream.flow === "live" ? "" : "faded"}`);
    setText(flow, flowText(stream, down));
    setClass(flow, `flow ${down ? "down" : stream.flow}`);
    const of = new Map((stream.state?.circuits ?? []).map((c) => [c.peer, c]));
    for (const { peer, cell, word, more } of cells) {
      const circuit = of.get(peer);
      const isSelf = peer === stream.said;
      const position = circuit && positionOf(circuit);
      const text = position?.word ?? (isSelf ? "itself" : down ? "down" : "–");
      setText(word, text);
      setText(more, circuit ? extra(circuit, stream.age) : "");
      setClass(cell, position ? `tone-${position.tone}` : isSelf ? "self" : "tone-none");
      const title = `${stream.name} to ${peer}: ${text}${circuit?.via ? ` ${detour(circuit)}` : ""}`;
      if (cell.title !== title) cell.title = title;
    }
  }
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

export function flowText(stream, down) {
  if (stream.flow === "none") return "not connected";
  if (stream.flow === "wrong") return "not understood";
  if (stream.flow === "stale") return `stale ${time(Math.floor(stream.silence))}`;
  return down ? "down" : "live";
}

function extra(circuit, age) {
  if (circuit.via) return detour(circuit);
  if (circuit.state !== "Open" || circuit.changesIn === null) return "";
  return `retry in ${wholeSeconds(circuit.changesIn - age)}`;
}

const wholeSeconds = (left) => (left >= 90 ? time(left) : `${Math.max(0, Math.ceil(left))} s`);
