// The heaviest set of members in which every two are linked: a clique of maximum weight.

// The search is exponential in the number of cut links, and lying members can report many. After this many steps, the
// heaviest set so far is the answer.
const MAX_STEPS = 500;

// Among equally heavy sets, the first members are preferred.
export function heaviestClique(members, isLinked, weigh) {
  const cuts = new Map(members.map((a) => [a, new Set(members.filter((b) => a !== b && !isLinked(a, b)))]));
  let [best, steps] = [null, 0];
  search(new Set(members));
  return best;

  function search(left) {
    if (best && (++steps > MAX_STEPS || weigh([...left]) <= weigh(best))) return;
    const cutsOf = (member) => cuts.get(member).intersection(left);
    const counts = new Map([...left].map((member) => [member, cutsOf(member).size]));
    const most = Math.max(0, ...counts.values());
    if (most === 0) {
      best = members.filter((member) => left.has(member));
      return;
    }
    // The clique lacks either the member with the most cut links, or the other ends of those links.
    const worst = members.findLast((member) => counts.get(member) === most);
    search(left.difference(new Set([worst])));
    search(left.difference(cutsOf(worst)));
  }
}
