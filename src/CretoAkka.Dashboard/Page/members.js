// Which members can take part in a decision, by the rows of all nodes.

import { isReached, unreadiness } from "./circuit.js";
import { heaviestClique } from "./clique.js";

// rows: the name and the state of each node, whether that state is live, and whether the node serves the page.
// Returns null if no members are declared, or if no member reports.
//
// The available members are the heaviest set of ready members that all reach each other.
export function membersOf(rows) {
  const own = rows.find((row) => row.isOwn);
  const source = own.state?.running ? own : commonest(rows.filter((row) => row.isLive && row.state.quorum));
  if (!source?.state.quorum || source.state.groups) return null;

  const { quorum, circuits } = source.state;
  const weights = new Map([[source.name, quorum.weight], ...circuits.map((c) => [c.peer, c.weight])]
    .filter(([, weight]) => weight > 0));
  const members = [...weights.keys()];
  const reports = new Reports(rows, own.name, members);
  if (![own.name, ...members].some((node) => reports.runs(node))) return null;

  const weigh = (names) => names.reduce((sum, name) => sum + weights.get(name), 0);
  const cliqueOf = (names) => heaviestClique(names, (a, b) => reports.areLinked(a, b), weigh);
  const ready = members.filter((member) => reports.isPresent(member) && reports.isReady(member));
  const aroundOwn = ready.filter((member) => member === own.name || reports.areLinked(own.name, member));
  const [available] = [aroundOwn, ready].map(cliqueOf).sort((a, b) => weigh(b) - weigh(a));
  // A member that is no peer has no name here, and counts if the node counts it.
  const reachedByName = (quorum.weight ?? 0) + circuits.filter(isReached).reduce((sum, c) => sum + c.weight, 0);
  const unnamed = Math.max(0, Math.min(quorum.reached - reachedByName, quorum.total - weigh(members)));
  const isEnough = (names) => weigh(names) + unnamed >= quorum.quorum;
  const without = (member, names) => names.filter((other) => other !== member);
  const isNeeded = (member) => !isEnough(without(member, available)) && !isEnough(cliqueOf(without(member, ready)));
  return {
    total: quorum.total,
    quorum: quorum.quorum,
    weights,
    available,
    weight: weigh(available) + unnamed,
    isAtRisk: available.some(isNeeded),
    others: Object.groupBy(members.filter((m) => !available.includes(m)), (m) => reports.faultOf(m, available)),
    isOwnView: reports.runs(own.name) && members.every((m) => available.includes(m) === reports.reaches(own.name, m)),
  };
}

// What the live rows say. A member without one may work all the same, if only the browser cannot reach it.
class Reports {
  constructor(rows, own, members) {
    this.own = own;
    this.live = new Map(rows.filter((row) => row.isLive).map((row) => [row.name, row.state]));
    this.circuits = new Map([...this.live].filter(([, state]) => state.running)
      .map(([name, state]) => [name, new Map(state.circuits.map((c) => [c.peer, c]))]));
    this.witnesses = members.filter((member) => this.runs(member));
    this.vouched = new Set([own, ...members].filter((node) => this.isBelieved((w) => this.reaches(w, node))));
  }

  runs = (node) => this.circuits.has(node);

  circuit = (from, to) => this.circuits.get(from)?.get(to) ?? {};

  reaches = (from, to) => this.runs(from) && (from === to || isReached(this.circuit(from, to)));

  // Any row may lie, so a claim needs the page's own node or most members.
  isBelieved = (says) => says(this.own) || 2 * this.witnesses.filter(says).length > this.witnesses.length;

  isPresent = (node) => (this.live.has(node) ? this.runs(node) : this.vouched.has(node));

  isReady = (node) => !this.live.has(node) || !unreadiness(this.live.get(node));

  // A member without a row cannot confirm its end of a link, so the others must vouch for both ends.
  confirms = (from, to) =>
    (this.live.has(from) ? this.reaches(from, to) : this.vouched.has(from) && this.vouched.has(to));

  areLinked = (a, b) => this.confirms(a, b) && this.confirms(b, a);

  faultOf(member, available) {
    if (this.isBelieved((w) => this.circuit(w, member).mode === "Quarantined")) return "quarantined";
    if (!this.isReady(member)) return "notReady";
    if (available.some((other) => this.areLinked(member, other))) return "partlyCutOff";
    return this.runs(member) ? "cutOff" : "missing";
  }
}

// The page's own node is down, and one of the others may lie about the membership.
function commonest(rows) {
  const same = Map.groupBy(rows, ({ state: { quorum } }) => `${quorum.epoch} ${quorum.total} ${quorum.quorum}`);
  return [...same.values()].sort((a, b) => b.length - a.length)[0]?.[0];
}
