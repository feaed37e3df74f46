// An outage is one line, however often the peer is probed, and however many nodes see it.

import { when, plural, time } from "./format.js";

// The lines of one node: its entries, and one line for all entries of an outage.
export function linesOf(stream) {
  const lines = [];
  const outages = new Map();
  const detours = new Map();
  for (const entry of stream.entries) {
    const link = `${entry.instance} ${entry.peer}`;
    if (entry.kind === "detour") detours.set(link, entry.word === "Detour" && entry.cause);
    const line = { ...entry, node: stream.name, isOwn: stream.isOwn, via: detours.get(link) };
    const key = outageOf(entry);
    const begun = outages.get(key);
    if (begun) grow(begun, line);
    else lines.push(line);
    if (key && !begun) outages.set(key, begin(line));
  }
  // An outage without an end may also be one of a process that has stopped, so the present state decides.
  const circuits = stream.flow === "live" ? stream.state.circuits : [];
  const present = new Set(circuits.map((c) => JSON.stringify([c.peer, c.trouble?.since])));
  for (const line of outages.values())
    line.lasts = line.ended === Infinity && present.has(JSON.stringify([line.peer, line.since]));
  return lines.filter((line) => !isOfIsolation(line));
}

// When too few members answer, a node suspects all of them. The entries about its quorum say that once, and plainly.
export const isOfIsolation = (line) => line.word.startsWith("LocalIsolation")
  || (line.cause === "LocalIsolation" && (line.kind === "refused" || line.kind === "trusted"));

// Null: the entry belongs to no outage.
export const outageOf = (entry) =>
  entry.since ? JSON.stringify([entry.instance, entry.peer, entry.since]) : null;

function begin(line) {
  line.observers = [line.node];
  line.began = Date.parse(line.since);
  grow(line, line);
  return line;
}

// Where it grows its place in the list stays: that of its beginning, and once it is over that of its end.
function grow(line, latest) {
  const isOver = latest.kind === "trusted" || (latest.word === "Closed" && latest.cause !== "Evicted");
  line.number = latest.number;
  line.kind = latest.kind;
  line.word = latest.word;
  line.via = latest.via;
  line.failedProbes = latest.failedProbes;
  line.ended = isOver ? Date.parse(latest.time) : Infinity;
  line.time = isOver ? latest.time : line.since;
}

// What several nodes say of the same outage is one line too, which tells what this page's own node saw, if it did.
// An outage that is over for some nodes and lasts for others has two lines.
export function together(lines) {
  const outages = [];
  const seen = lines.filter((line) => line.began !== undefined)
    .sort((a, b) => (b.ended < Infinity) - (a.ended < Infinity) || b.isOwn - a.isOwn || b.began - a.began);
  for (const line of seen) {
    const same = outages.find((o) =>
      o.peer === line.peer && o.lasts === line.lasts && !o.via === !line.via
      && line.began <= o.ended && line.ended >= o.began);
    if (!same) outages.push({ ...line, observers: [line.node] });
    else if (!same.observers.includes(line.node)) same.observers.push(line.node);
  }
  return [...lines.filter((line) => line.began === undefined), ...outages];
}

export function lengthOf(line) {
  const probes = line.failedProbes ? `, ${plural(line.failedProbes, "probe", "probes")} failed` : "";
  const length = line.ended === Infinity
    ? `since ${when(line.since)}` : `after ${time(Math.max(0, line.ended - line.began) / 1000)}`;
  return length + probes;
}
