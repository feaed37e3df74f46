import assert from "node:assert/strict";
import { test } from "node:test";
import { verdictOf } from "../../src/CretoAkka.Dashboard/Page/verdict.js";
import { assignments, Group, KINDS, pairsOf, range, subsetsOf } from "./group.js";

const GROUPS = [
  [[1, 1, 1], 2], [[1, 1, 1, 1], 3], [[3, 1, 1, 1], 4], [[1, 2, 3, 4], 6], [[1, 1, 1, 1, 1], 3], [[2, 1, 1, 1, 1], 3],
];
const FOUR = [1, 1, 1, 1];

const on = (group, own) => verdictOf(group.streamsOn(own), false);
const bothWays = (links) => links.flatMap(([a, b]) => [[a, b], [b, a]]);

function check(group, pages = group.nodes) {
  const expected = group.verdict;
  for (const own of pages) {
    const { verdict } = on(group, own);
    if (verdict !== expected)
      assert.fail(`${group.kinds} with cuts ${JSON.stringify(group.cuts)}, on n${own}: ${verdict}, not ${expected}`);
  }
}

for (const [weights, quorum] of GROUPS) {
  test(`Whichever members fail, the verdict is that of the model, with weights ${weights}`, () => {
    for (const kinds of assignments(KINDS, weights.length)) {
      const group = new Group(weights, quorum, { kinds });
      // Without an honest witness, nobody can tell an unseen member from a stopped one.
      const isKnown = group.of("unseen").length === 0 && group.of("healthy", "unready", "hung").length > 0;
      const pages = isKnown ? group.of(...KINDS.filter((kind) => kind !== "liar")) : group.of("healthy", "unready");
      if (group.of("liar").length <= 1) check(group, pages);
    }
  });

  test(`Whichever links are cut, the verdict is that of the model, with weights ${weights}`, () => {
    for (const cuts of subsetsOf(pairsOf(range(weights.length)))) {
      check(new Group(weights, quorum, { cuts }));
      check(new Group(weights, quorum, { cuts: bothWays(cuts) }));
    }
  });
}

test("Whichever members and links of four fail together, the verdict is that of the model", () => {
  for (const kinds of assignments(["healthy", "unready", "hung", "down"], 4)) {
    for (const cuts of subsetsOf(pairsOf(range(4)))) {
      const group = new Group([2, 1, 1, 1], 3, { kinds, cuts });
      check(group, group.of("healthy", "unready", "hung"));
    }
  }
});

test("A heavy member that is down puts no quorum at risk that the light ones keep", () => {
  const group = new Group([2, 1, 1, 1, 1, 1, 1], 5, { kinds: ["down", ...Array(6).fill("healthy")] });
  assert.equal(on(group, 6).verdict, "Needs attention");
});

test("A liar that only one member has released makes no quorum, and the sentence says why", () => {
  const group = new Group(FOUR, 3, { kinds: ["healthy", "healthy", "hung", "healthy"], cuts: [[1, 3]] });
  group.states[1].circuits.at(-1).mode = "Quarantined";

  const outcome = "The others have no quorum: they are 2 of 4, and need 3.";
  assert.equal(on(group, 0).sentence, `n2 is cut off. n3 is cut off from some members. ${outcome}`);
  assert.equal(on(group, 2).sentence, `n2 is cut off. n3 is cut off from some members. ${outcome}`);
});

test("A member that most others have quarantined is not called missing", () => {
  const group = new Group(FOUR, 3, { kinds: ["down", "healthy", "healthy", "liar"] });
  for (const node of [1, 2]) group.states[node].circuits.at(-1).mode = "Quarantined";

  assert.match(on(group, 0).sentence, /^n3 is quarantined\. n0 is missing\./);
});

test("Each end of a cut link shows its own headline", () => {
  const group = new Group(FOUR, 3, { cuts: bothWays([[0, 3]]) });
  assert.deepEqual([0, 3].map((own) => on(group, own).sentence), ["The headline of n0.", "The headline of n3."]);
});

test("A survivor whose check fails for lack of a quorum is not blamed", () => {
  const group = new Group(FOUR, 3, { kinds: ["healthy", "healthy", "down", "down"] });
  assert.equal(on(group, 0).sentence, "The headline of n0.");
});

test("A third of a hundred members that each deny another link leave the quorum of the others", () => {
  const cuts = range(33).flatMap((liar) => [[liar, 33 + liar], [liar, (liar + 1) % 33]]);
  const { verdict, members } = on(new Group(Array(100).fill(1), 67, { cuts }), 99);
  assert.deepEqual([verdict, members.weight], ["Quorum at risk", 67]);
});

test("Groups that other nodes have lost are named, unless this node does not reach those nodes", () => {
  const row = (name, lost, circuits = []) => ({
    name, isOwn: circuits.length > 0, flow: "live",
    state: { running: true, groups: { total: 5, lost, worst: "" }, circuits },
  });
  const own = row("a", 1, ["a", "b", "c"].map((peer) => ({ peer, reach: peer === "c" ? "CutOff" : "Reached" })));

  assert.equal(verdictOf([own, row("b", 2), row("c", 5)], true).detail, "b is in groups without a quorum.");
});
