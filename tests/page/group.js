// A model of a group: what each node reports to the page, and which members can really decide together.

export const range = (count) => [...Array(count).keys()];

export const pairsOf = (nodes) => nodes.flatMap((a) => nodes.filter((b) => a < b).map((b) => [a, b]));

export const subsetsOf = (all) => range(2 ** all.length).map((bits) => all.filter((_, i) => bits & (1 << i)));

// Every way to give each node one of the kinds.
export const assignments = (kinds, size) => range(kinds.length ** size)
  .map((number) => range(size).map((n) => kinds[Math.floor(number / kinds.length ** n) % kinds.length]));

// A hung node still reports, and a stopped one does not. An unseen node works, but the browser cannot reach it. A liar
// takes no part, and reports that it reaches everybody.
export const KINDS = ["healthy", "unseen", "unready", "hung", "down", "stopped", "liar"];

export class Group {
  // cuts: the links [from, to] that do not work.
  constructor(weights, quorum, { kinds = weights.map(() => "healthy"), cuts = [] } = {}) {
    Object.assign(this, { weights, quorum, kinds, cuts, nodes: range(weights.length) });
    this.states = this.nodes.map((node) => this.#stateOf(node));
  }

  of = (...kinds) => this.nodes.filter((node) => kinds.includes(this.kinds[node]));

  weigh = (nodes) => nodes.reduce((sum, node) => sum + this.weights[node], 0);

  // The streams of the page that this node serves.
  streamsOn = (own) => this.nodes.map((node) => ({
    name: `n${node}`, isOwn: node === own, state: this.states[node], silence: 5,
    flow: this.of("unseen", "stopped").includes(node) ? "stale" : "live",
  }));

  // Tries every set of members, which is too slow for the page.
  get verdict() {
    const quorums = subsetsOf(this.of("healthy", "unseen")).filter((set) => this.weigh(set) >= this.quorum
      && pairsOf(set).every(([a, b]) => this.#reaches(a, b) && this.#reaches(b, a)));
    if (quorums.length === 0) return "No quorum";
    if (quorums.some((set) => set.length === this.nodes.length)) return "All reached";
    const isNeeded = (node) => quorums.every((set) => set.includes(node));
    return this.nodes.some(isNeeded) ? "Quorum at risk" : "Needs attention";
  }

  #reaches(a, b) {
    const talks = (node) => ["healthy", "unseen", "unready"].includes(this.kinds[node]);
    return this.kinds[a] === "liar" || (talks(a) && talks(b) && !this.cuts.some(([x, y]) => x === a && y === b));
  }

  #stateOf(a) {
    if (this.kinds[a] === "down") return { running: false, circuits: [] };
    const { nodes, weights, quorum } = this;
    const reached = this.weigh(nodes.filter((b) => a === b || this.#reaches(a, b)));
    return {
      running: true,
      // A host's health check usually fails without a quorum.
      notReady: this.kinds[a] === "unready" ? "it recovers" : reached < quorum ? "it has no quorum" : null,
      headline: `The headline of n${a}.`,
      quorum: { total: this.weigh(nodes), quorum, weight: weights[a], reached },
      circuits: nodes.filter((b) => b !== a)
        .map((b) => ({ peer: `n${b}`, weight: weights[b], reach: this.#reaches(a, b) ? "Reached" : "CutOff" })),
    };
  }
}
