import assert from "node:assert/strict";
import { test } from "node:test";
import { blame } from "../../src/CretoAkka.Dashboard/Page/blame.js";
import { assignments, pairsOf, range } from "./group.js";

// A hung node still reports, and misses all others. A resumed one has lost messages to them. A liar reports no trouble
// but other faults. One link between healthy members may be cut too.
const KINDS = ["healthy", "dead", "hung", "resumed", "liar"];

function rowsOf(kinds, cut) {
  const nodes = range(kinds.length);
  const fails = (a, b) => (cut.includes(a) && cut.includes(b)) || ["hung", "resumed"].includes(kinds[a])
    || ["dead", "hung", "liar"].includes(kinds[b]);
  const circuit = (a, b) =>
    ({ peer: `n${b}`, trouble: fails(a, b) ? {} : null, reach: fails(a, b) ? "CutOff" : "Reached" });
  return nodes.filter((a) => kinds[a] !== "dead")
    .map((a) => ({ name: `n${a}`, circuits: nodes.filter((b) => b !== a).map((b) => circuit(a, b)) }));
}

for (const size of [4, 5]) {
  test(`Whatever fails among ${size} members, only the failed ones are causes`, () => {
    for (const kinds of assignments(KINDS, size)) {
      const healthy = range(size).filter((n) => kinds[n] === "healthy");
      for (const cut of [[], ...pairsOf(healthy)]) {
        const [rows, hasWitness] = [rowsOf(kinds, cut), healthy.length > (cut.length ? 2 : 1)];
        for (const page of rows.keys()) {
          const { causes } = blame([...rows.slice(page), ...rows.slice(0, page)]);
          const isRight = (n) => (causes.has(`n${n}`) ? !healthy.includes(n) : healthy.includes(n) || !hasWitness);
          assert.ok(range(size).every(isRight), `${kinds}, cut ${cut}: ${[...causes]}`);
        }
      }
    }
  });
}
