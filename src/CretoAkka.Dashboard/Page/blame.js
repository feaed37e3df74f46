// Decides who is the cause of the troubles in the matrix. It does not depend on the node that serves the page.
import { isReached, isTroubled } from "./circuit.js";

// rows: the name and the circuits of each node that runs and reports.
// Returns all troubles, and the names of their causes. A trouble between two other nodes is that of their link.
//
// A node that gets along with any other reporting node is never a cause. Of the others, a peer without a row is a
// cause. A node with a row blames its peers in turn, so it is a cause only if it has trouble with a node that is none.
export function blame(rows) {
  const views = new Map(rows.map(({ name, circuits }) => [name, new Map(circuits.map((c) => [c.peer, c]))]));
  const cleared = new Set();
  const troubles = [];
  for (const [observer, view] of views) {
    for (const [peer, circuit] of view) {
      if (isTroubled(circuit)) {
        troubles.push({ observer, peer, circuit });
      } else if (peer !== observer && isReached(circuit) && !views.get(peer)?.get(observer)?.trouble) {
        cleared.add(peer);
        if (views.has(peer)) cleared.add(observer);
      }
    }
  }

  const isWitness = (node) => views.has(node) && cleared.has(node);
  const causes = new Set(troubles.flatMap(({ observer, peer }) => [
    ...(!cleared.has(peer) && (!views.has(peer) || isWitness(observer)) ? [peer] : []),
    ...(!cleared.has(observer) && isWitness(peer) ? [observer] : []),
  ]));
  return { causes, troubles };
}
