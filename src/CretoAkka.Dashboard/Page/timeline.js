// What happened, newest first, of all nodes together.

import { el, List } from "./dom.js";
import { clock } from "./format.js";
import { toneOf, whyOf, wordOf } from "./circuit.js";
import { lengthOf, linesOf, together } from "./outages.js";
import { seenBy } from "./trouble.js";

const SHOWN = 120;

export class Timeline {
  constructor(root, empty, read) {
    this.list = new List(root, (line) =>
      ({ root: typeof line === "string" ? el("li", { class: "empty" }, line) : row(line, this.nodes) }));
    this.empty = empty;
    this.read = read;
  }

  // Returns how many lines there are.
  render(streams) {
    const each = streams.map(this.read);
    const shown = together(shareOf(each)).sort(later);
    this.nodes = streams.length;
    const note = streams.some((stream) => stream.state) ? this.empty : "The node has not been read yet.";
    this.list.show(shown.length > 0 ? shown : [note], (line) =>
      (line === note ? note : JSON.stringify([line.node, line.instance, line.number, line.observers])));
    return shown.length;
  }
}

export const everything = linesOf;

export const byOperators = (stream) =>
  stream.entries.filter((entry) => entry.isManual).map((entry) => ({ ...entry, node: stream.name }));

const later = (a, b) => Date.parse(b.time) - Date.parse(a.time) || b.number - a.number;

// Each node has its share of the places, whatever the others say and whatever time they say it is; what one leaves free
// goes to the latest of the rest.
function shareOf(each) {
  const share = Math.floor(SHOWN / each.length);
  const sorted = each.map((lines) => lines.sort(later));
  const first = sorted.flatMap((lines) => lines.slice(0, share));
  const rest = sorted.flatMap((lines) => lines.slice(share)).sort(later);
  return [...first, ...rest.slice(0, SHOWN - first.length)];
}

function row(line, nodes) {
  const observers = line.observers?.length > 1 && `seen by ${seenBy(line.observers, nodes)}`;
  const length = line.observers && lengthOf(line);
  // The line of an outage has the cause of its beginning, which must not read as the cause of its end.
  const isOver = line.ended < Infinity;
  const story = isOver ? [length, `cause: ${whyOf(line)}`] : [whyOf(line), length];
  // An outage that a detour has ended leaves the link cut.
  const end = isOver && (line.via ? { word: "Link cut", tone: "half" } : { word: "Outage over", tone: "closed" });
  const facts = [isOver && line.via && `reached ${line.via}`, ...story, observers, line.from && `from ${line.from}`];
  return el("li", {},
    el("time", { datetime: line.time }, clock(line.time)),
    el("span", { class: "path" }, pathOf(line)),
    el("span", { class: `word tone-${end ? end.tone : toneOf(line)}` }, end ? end.word : wordOf(line)),
    el("span", { class: "cause" }, facts.filter(Boolean).join(" · ")));
}

// What is done by a page's own panel is done to its target, not by the node towards it.
function pathOf(line) {
  if (line.kind === "panel" || line.observers?.length > 1) return line.peer;
  return line.peer ? [line.node, el("i", { role: "img", "aria-label": "to" }, "→"), line.peer] : line.node;
}
