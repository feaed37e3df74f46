// Which members can take part in a decision, by the rows of all nodes.

import { isReached } from "./circuit.js";

// rows: the name and the state of each node, whether that state is live, and whether the node serves the page.
// Returns null if no members are declared, or if no member reports.
//
// The available members are the most that one node can gather: those that are ready, and that reach it and are reached
// by it. A member without a live row cannot confirm that, so the page's own node or most rows must reach them both.
export function membersOf(rows) {
  const own = rows.find((row) => row.isOwn);
  const live = new Map(rows.filter((row) => row.isLive).map((row) => [row.name, row.state]));
  const source = own.state?.running ? own : commonest(rows.filter((row) => row.isLive && row.state.quorum));
  if (!source?.state.quorum || source.state.groups) return null;

  const { quorum, circuits } = source.state;
  const weights = new Map([[source.name, quorum.weight], ...circuits.map((c) => [c.peer, c.weight])]
    .filter(([, weight]) => weight > 0));
  const members = [...weights.keys()];
  const reached = new Map([...live].filter(([, state]) => state.running)
    .map(([name, state]) => [name, new Set([name, ...state.circuits.filter(isReached).map((c) => c.peer)])]));
  const reaches = (from, to) => reached.get(from)?.has(to) ?? false;
  const witnesses = members.filter((member) => reached.has(member));
  const vouched = new Set([own.name, ...members].filter((node) =>
    reaches(own.name, node) || 2 * witnesses.filter((w) => reaches(w, node)).length > witnesses.length));
  const confirms = (m, hub) => (live.has(m) ? reaches(m, hub) : vouched.has(m) && vouched.has(hub));
  const around = (hub) => members.filter((m) => reaches(hub, m) && confirms(m, hub) && !live.get(m)?.notReady);
  const weigh = (names) => names.reduce((sum, name) => sum + weights.get(name), 0);

  const hubs = [own.name, ...witnesses].filter((hub) => reached.has(hub));
  const available = hubs.map(around).sort((a, b) => weigh(b) - weigh(a))[0];
  if (!available) return null;
  // A member that is no peer has no name here, and counts if the node counts it.
  const unnamed = quorum.reached - (quorum.weight ?? 0) - circuits.filter(isReached).reduce((n, c) => n + c.weight, 0);
  const others = Object.groupBy(members.filter((member) => !available.includes(member)),
    (member) => (live.get(member)?.notReady ? "notReady" : reached.has(member) ? "cutOff" : "missing"));
  return {
    total: quorum.total,
    quorum: quorum.quorum,
    weights,
    available,
    weight: weigh(available) + Math.max(0, Math.min(unnamed, quorum.total - weigh(members))),
    others,
    isOwnView: reached.has(own.name) && members.every((m) => available.includes(m) === reaches(own.name, m)),
  };
}

// The page's own node is down, and one of the others may lie about the membership.
function commonest(rows) {
  const same = Map.groupBy(rows, ({ state: { quorum } }) => `${quorum.epoch} ${quorum.total} ${quorum.quorum}`);
  return [...same.values()].sort((a, b) => b.length - a.length)[0]?.[0];
}
