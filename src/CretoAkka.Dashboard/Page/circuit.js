// What a circuit's position is called. State is always a word; the shape and the colour say it again.

import { byName, percent, plural, rate, time } from "./format.js";

export const positions = {
  closed: { word: "Closed", tone: "closed" },
  open: { word: "Open", tone: "open" },
  half: { word: "Half-open", tone: "half" },
  suspected: { word: "Suspected", tone: "suspected" },
  detoured: { word: "Detour", tone: "half" },
  losing: { word: "Losses", tone: "suspected" },
  limited: { word: "At its limit", tone: "suspected" },
  notHeard: { word: "No answer yet", tone: "idle" },
  silent: { word: "No answer", tone: "suspected" },
  quarantined: { word: "Quarantined", tone: "open" },
  forcedOpen: { word: "Forced open", tone: "open" },
  forcedClosed: { word: "Forced closed", tone: "closed" },
  observed: { word: "Observed", tone: "idle" },
  off: { word: "Off", tone: "idle" },
};

export function positionOf(circuit) {
  if (circuit.reach === "NotHeard" && circuit.mode !== "Automatic") return positions.silent;
  if (circuit.state === "Closed" && !circuit.suspected && circuit.lately?.lost) return positions.losing;
  if (circuit.mode === "Quarantined") return positions.quarantined;
  if (circuit.mode === "ForcedOpen") return positions.forcedOpen;
  if (circuit.mode === "ForcedClosed") return positions.forcedClosed;
  if (circuit.mode === "Off") return positions.off;
  if (circuit.state === "Open") return positions.open;
  if (circuit.state === "HalfOpen") return positions.half;
  if (circuit.suspected) return positions.suspected;
  if (circuit.lately?.overLimit) return positions.limited;
  if (circuit.via) return positions.detoured;
  if (circuit.reach === "NotHeard") return positions.notHeard;
  return circuit.mode === "ObserveOnly" ? positions.observed : positions.closed;
}

// Older nodes do not send "reach".
export const isReached = (circuit) =>
  circuit.reach ? circuit.reach === "Reached" : circuit.state === "Closed" && !circuit.suspected;

// Older nodes do not send "trouble".
export const isTroubled = (circuit) =>
  Boolean(circuit.trouble) || (!circuit.client && (circuit.state !== "Closed" || circuit.suspected));

// Clients come and go, so the headline does not count them.
export const withoutClients = (circuits) => circuits.filter((circuit) => !circuit.client);

// How bad it is; 0: nothing is wrong.
function badness(circuit) {
  if (!isTroubled(circuit)) return 0;
  if (circuit.evidence || circuit.mode === "Quarantined") return 5;
  if (circuit.mode === "ForcedOpen") return 2;
  return circuit.state !== "Closed" ? 4 : circuit.suspected ? 3 : 1;
}

// The worst first; of equally bad ones that which began first, for it may be the cause of the others.
export const worst = (a, b) =>
  badness(b) - badness(a)
  || byTime(a.trouble?.since, b.trouble?.since)
  || byName(a.peer, b.peer);

const byTime = (a, b) => (a && b ? Date.parse(a) - Date.parse(b) : 0);

// Empty unless it has stopped answering. Older nodes do not send "silentFor".
export const silence = ({ silentFor }) => (silentFor ? `silent for ${time(silentFor)}` : "");

// Empty unless it is reached through another member. Older nodes do not send "via".
export const detour = ({ via }) => (via ? `via ${via}` : "");

// Its p50 and p99. Those of a silent peer are from before its silence, and would look like measurements of now.
export const latencies = (circuit) => (circuit.silentFor ? [null, null] : [circuit.latencyP50, circuit.latencyP99]);

// The messages that wait, and those that were sent but not acknowledged.
export const undelivered = ({ critical, normal, bulk }) =>
  [critical, normal, bulk].reduce((sum, queue) => sum + queue.waiting + queue.inFlight, 0);

// What it did over the last minute.
export function lately(circuit) {
  if (!circuit.lately) return "";
  const { seconds, successRate, messagesPerSecond, lost, overLimit } = circuit.lately;
  const success = successRate === null ? "no outcome" : `${percent(successRate)} of calls and pings succeeded`;
  const length = seconds < 50 ? `${Math.round(seconds)} s` : "minute";
  const losses = lost ? `${plural(lost, "message", "messages")} lost, ` : "";
  const refusals = overLimit ? `${plural(overLimit, "call", "calls")} refused at the limit, ` : "";
  return `last ${length}: ${losses}${refusals}${success}, ${rate(messagesPerSecond)} messages/s`;
}

const tones = {
  refused: "suspected", evidence: "open", restart: "open", act: "act", panel: "act", observed: "half",
};

// What the words of an entry look like.
export function toneOf(entry) {
  if (entry.kind === "circuit") return { Open: "open", HalfOpen: "half", Closed: "closed" }[entry.word];
  if (entry.kind === "detour") return entry.word === "Direct" ? "closed" : "half";
  return tones[entry.kind] ?? "idle";
}

const words = {
  HalfOpen: "Half-open",
  WouldOpen: "Would open",
  RestartNeeded: "Restart needed",
  SafetyAlarm: "Safety alarm",
  BudgetExceeded: "Over the limit",
  LocalIsolation: "Cut off",
  LocalIsolationEnded: "Connected again",
};

export const wordOf = (entry) => words[entry.word] ?? entry.word;
