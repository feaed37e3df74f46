// What a circuit's position is called. State is always a word; the shape and the colour say it again.

import { byName, plural, time } from "./format.js";

export const positions = {
  closed: { word: "Closed", tone: "closed" },
  open: { word: "Open", tone: "open" },
  half: { word: "Half-open", tone: "half" },
  suspected: { word: "Suspected", tone: "suspected" },
  detoured: { word: "Detour", tone: "half" },
  losing: { word: "Messages lost", tone: "suspected" },
  flooding: { word: "Flooding", tone: "suspected" },
  failing: { word: "Failing", tone: "suspected" },
  limited: { word: "Calls refused", tone: "suspected" },
  notReady: { word: "Not ready", tone: "suspected" },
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
  if (circuit.trouble?.alert === "PeerFlooding") return positions.flooding;
  if (circuit.lately?.overLimit) return positions.limited;
  if (circuit.trouble?.alert === "PeerFailing") return positions.failing;
  if (circuit.via) return positions.detoured;
  if (circuit.trouble?.alert === "NotReady") return positions.notReady;
  if (circuit.reach === "NotHeard") return positions.notHeard;
  return circuit.mode === "ObserveOnly" ? positions.observed : positions.closed;
}

export const isReached = (circuit) => circuit.reach === "Reached";

export const isTroubled = (circuit) => Boolean(circuit.trouble);

export const isCharged = (circuit) => Boolean(circuit.evidence) || circuit.mode === "Quarantined";

// Why a node is not ready, or null. Without a quorum, its check may only repeat the faults of other members.
export const unreadiness = ({ notReady, quorum }) => (quorum?.reached < quorum?.quorum ? null : notReady ?? null);

// The reason for each live node that is not ready, by name.
export const unreadyOf = (streams) => new Map(streams.filter((stream) => stream.flow === "live")
  .map(({ name, state }) => [name, unreadiness(state)]).filter(([, why]) => why));

// Clients come and go, so the headline does not count them.
export const withoutClients = (circuits) => circuits.filter((circuit) => !circuit.client);

// How bad it is; 0: nothing is wrong.
function badness(circuit) {
  if (!isTroubled(circuit)) return 0;
  if (isCharged(circuit)) return 5;
  if (circuit.mode === "ForcedOpen") return 2;
  return circuit.state !== "Closed" ? 4 : circuit.suspected ? 3 : 1;
}

// The worst first; of equally bad ones that which began first, for it may be the cause of the others.
export const worst = (a, b) =>
  badness(b) - badness(a)
  || byTime(a.trouble?.since, b.trouble?.since)
  || byName(a.peer, b.peer);

const byTime = (a, b) => (a && b ? Date.parse(a) - Date.parse(b) : 0);

// Empty unless it has stopped answering.
export const silence = ({ silentFor }) => (silentFor ? `silent for ${time(silentFor)}` : "");

// Empty unless it is reached through another member.
export const detour = ({ via }) => (via ? `via ${via}` : "");

// Its p50 and p99. Those of a silent peer are from before its silence, and would look like measurements of now.
export const latencies = (circuit) => (circuit.silentFor ? [null, null] : [circuit.latencyP50, circuit.latencyP99]);

// The messages that wait, and those that were sent but not acknowledged.
export const undelivered = ({ critical, normal, bulk }) =>
  [critical, normal, bulk].reduce((sum, queue) => sum + queue.waiting + queue.inFlight, 0);

// The messages that were lost and the calls that were refused in the last minute.
export function lately(circuit) {
  const { lost, overLimit } = circuit.lately ?? {};
  const harms = [
    lost && `${plural(lost, "message", "messages")} lost`,
    overLimit && `${plural(overLimit, "call", "calls")} refused`,
  ].filter(Boolean);
  return harms.length ? `${harms.join(" and ")} in the last minute` : "";
}

const tones = {
  refused: "suspected", evidence: "open", restart: "open", act: "act", panel: "act", observed: "half",
};

const quorumTones = {
  QuorumLost: "open", NoQuorum: "open", CutOff: "open", SafetyAlarm: "open", QuorumBack: "closed",
  QuorumReached: "closed",
};

// What the words of an entry look like.
export function toneOf(entry) {
  if (entry.kind === "circuit") return { Open: "open", HalfOpen: "half", Closed: "closed" }[entry.word];
  if (entry.kind === "detour") return entry.word === "Direct" ? "closed" : "half";
  if (entry.kind === "quorum") return quorumTones[entry.word] ?? "idle";
  return tones[entry.kind] ?? "idle";
}

const words = {
  HalfOpen: "Half-open",
  WouldOpen: "Would open",
  RestartNeeded: "Restart needed",
  SafetyAlarm: "Safety alarm",
  BudgetExceeded: "Too many open",
  Trusted: "Recovered",
  QuorumLost: "Quorum lost",
  QuorumBack: "Quorum back",
  NoQuorum: "No quorum",
  QuorumReached: "Quorum reached",
  CutOff: "Cut off",
};

export const wordOf = (entry) => words[entry.word] ?? entry.word;

// The cause of an entry or a trouble. Some entries have only a cause, which is then in words.
export const whyOf = ({ why, cause }) => why ?? (cause === "None" ? "" : cause);
