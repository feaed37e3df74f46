// May the protocol go on? One pure function of all rows decides that.

import { isReached, unreadyOf, withoutClients } from "./circuit.js";
import { byName, time } from "./format.js";
import { membersOf } from "./members.js";

const MOST_NAMED = 3;

const unreadable = {
  wrong: {
    verdict: "Not understood",
    tone: "open",
    sentence: "This page cannot read the data of this node.",
    detail: "Reload the page: the node may have another version now.",
  },
  none: { verdict: "Connecting", tone: "idle", sentence: "Connecting to the node." },
  refused: { verdict: "Refused", tone: "open", sentence: "This node does not let you read it. Reload the page." },
  401: {
    verdict: "Token needed",
    tone: "idle",
    sentence: "Open the link that this node logged at its start, or enter its creto.dashboard.token above.",
  },
  404: { verdict: "Not found", tone: "open", sentence: "This node has no such instance of circuits." },
};

// streams: the name, state, flow, silence and refusal of each node, and whether it serves the page.
// Returns the verdict with its tone, sentence, detail and alert, and the members or the groups for the bar.
export function verdictOf(streams, hasTrouble) {
  const own = streams.find((stream) => stream.isOwn);
  const failure = unreadable[own.refusal] ?? unreadable[own.flow];
  if (failure) return failure;

  const rows = streams.map(({ name, state, isOwn, flow }) => ({ name, state, isOwn, isLive: flow === "live" }));
  const members = membersOf(rows);
  const silence = own.flow === "stale"
    && `${own.name} has not answered this page for ${time(Math.floor(own.silence))}.`;
  if (silence && !members) return { verdict: "No connection", tone: "open", sentence: silence };

  const { running, instance, groups, advice, headline, circuits } = own.state;
  const isWell = running && !silence && !hasTrouble && unreadyOf(streams).size === 0
    && withoutClients(circuits).every(isReached);
  const detail = [
    instance && `This is the instance ${instance}.`, groups?.worst, lostElsewhere(rows, circuits), silence || advice,
  ];
  return {
    ...(members ? ofMembers(members, own.state, isWell) : ofOneNode(own.state, isWell)),
    sentence: members && !members.isOwnView ? describe(members) : headline ?? "",
    detail: detail.filter(Boolean).join(" "),
    members,
    groups,
  };
}

// "Healthy" and "Degraded" are words of the health check, which looks at other things.
const lost = { verdict: "No quorum", tone: "open", alert: "QuorumLost" };
const atRisk = { verdict: "Quorum at risk", tone: "half", alert: "QuorumAtRisk" };
const calm = (isWell) =>
  (isWell ? { verdict: "All reached", tone: "closed" } : { verdict: "Needs attention", tone: "half" });

function ofMembers({ total, quorum, weight, isAtRisk, isOwnView }, own, isWell) {
  const alert = isOwnView ? own.quorum.alert : null; // The node also knows whether its isolation budget is spent.
  if (weight < quorum) return lost;
  if (weight < total && (isAtRisk || alert)) return atRisk;
  return { ...calm(isWell && weight === total), alert };
}

// A row has only the counts of its node's groups, so other rows cannot add to them.
function ofOneNode({ running, groups, circuits }, isWell) {
  if (!running) return { verdict: "Down", tone: "open" };
  if (groups?.lost > 0) return groups.lost < groups.total ? { ...lost, verdict: "Groups lost" } : lost;
  if (groups?.atRisk > 0) return atRisk;
  if (groups?.reduced > 0) return calm(false);
  const peers = withoutClients(circuits);
  if (peers.length === 0) return { verdict: "No peers", tone: "idle" };
  if (!groups && !peers.some(isReached)) return { verdict: "None reached", tone: "open" };
  return calm(isWell);
}

// A node that this one does not reach may be cut off, and its groups may work without it.
function lostElsewhere(rows, circuits) {
  const reached = new Set(circuits.filter(isReached).map((circuit) => circuit.peer));
  const names = rows.filter((row) => row.isLive && !row.isOwn && row.state.groups?.lost > 0)
    .map((row) => row.name).filter((name) => reached.has(name));
  return names.length > 0 && `${subjectOf(names)} in groups without a quorum.`;
}

const faultWords = {
  cutOff: "cut off",
  partlyCutOff: "cut off from some members",
  quarantined: "quarantined",
  notReady: "reached, but not ready",
  missing: "missing",
};

function describe({ total, quorum, weight, others }) {
  const faults = Object.entries(faultWords).filter(([fault]) => others[fault])
    .map(([fault, words]) => `${subjectOf(others[fault])} ${words}. `);
  const outcome = weight < quorum ? "have no quorum" : `${faults.length ? "still " : ""}have a quorum`;
  return `${faults.join("")}The ${faults.length ? "others" : "members"} ${outcome}: `
    + `they are ${weight} of ${total}, and need ${quorum}.`;
}

function subjectOf(names) {
  const named = names.toSorted(byName).slice(0, MOST_NAMED);
  if (names.length > named.length) named.push(`${names.length - named.length} more`);
  return `${new Intl.ListFormat("en-GB").format(named)} ${names.length === 1 ? "is" : "are"}`;
}
