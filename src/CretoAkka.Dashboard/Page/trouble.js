// Who is in trouble, the worst first: since when, where, what it did lately, and what to do.
import { el, List, setAttribute, setClass, setHidden, setText } from "./dom.js";
import { blame } from "./blame.js";
import {
  detour, isCharged, isReached, lately, positionOf, positions, silence, undelivered, unreadyOf, whyOf, worst,
} from "./circuit.js";
import { plural, time, when } from "./format.js";
import { Help } from "./help.js";

const SHOWN = 5;
const MOST_NAMED = 3;

export class Troubles {
  constructor(root, list, more) {
    this.root = root;
    this.list = new List(list, (line) => (line.why ? new UnreadyRow() : new Row()));
    this.more = more;
  }

  render(streams, own) {
    const running = new Map(streams.filter((s) => s.flow === "live" && s.state.running).map((s) => [s.name, s]));
    const unready = [...unreadyOf(streams)].map(([node, why]) => ({ key: `unready ${node}`, node, why }));
    const all = [...linesOf(running, own.name), ...unready];
    this.count = all.length;
    setHidden(this.root, all.length === 0);
    this.list.show(all.slice(0, SHOWN), (line) => line.key,
      (row, line) => row.fill(line, running, streams.length, own.state?.runbook));
    setText(this.more, all.length > SHOWN ? `${all.length - SHOWN} more below` : "");
    setHidden(this.more, all.length <= SHOWN);
  }
}

// The lines for each cause, and then those for the failing links to each other node. Troubles share a line only if they
// have the same reason. Lines that most nodes share lead.
function linesOf(running, own) {
  const { causes, troubles } = blame([...running].map(([name, { state }]) => ({ name, circuits: state.circuits })));
  const isOwn = (trouble) => trouble.observer === own;
  const linesAbout = (kind, node, all) => [...Map.groupBy(all, reasonOf)].map(([reason, same]) => ({
    kind, node, key: `${kind} ${reason} ${node}`, troubles: same,
    first: same.toSorted((a, b) => isOwn(b) - isOwn(a) || worst(a.circuit, b.circuit))[0],
  }));
  const [to, from] = [Map.groupBy(troubles, (t) => t.peer), Map.groupBy(troubles, (t) => t.observer)];
  const ofOthers = (node) => (to.get(node) ?? []).filter((trouble) => !causes.has(trouble.observer));
  const ofCause = (node) => {
    if (ofOthers(node).length > 0) return linesAbout("cause", node, ofOthers(node));
    return running.has(node) ? linesAbout("observer", node, from.get(node)) : linesAbout("cause", node, to.get(node));
  };
  const links = [...to.keys()].filter((node) => !causes.has(node) && ofOthers(node).length > 0);
  const ofLink = (node) => linesAbout("link", node, ofOthers(node));
  return [[...causes].flatMap(ofCause), links.flatMap(ofLink)].flatMap((lines) =>
    lines.sort((a, b) => b.troubles.length - a.troubles.length
      || isOwn(b.first) - isOwn(a.first) || worst(a.first.circuit, b.first.circuit)));
}

// Nodes notice one failure in different ways, so all failures are one reason.
function reasonOf({ circuit }) {
  if (isCharged(circuit)) return "evidence";
  if (circuit.mode === "ForcedOpen") return "forced";
  return isReached(circuit) ? circuit.trouble.alert : "failure";
}

// The other nodes that quarantine a peer. A command reaches only the page's own node.
export const quarantining = (streams, peer) => streams.filter((s) => !s.isOwn && s.flow === "live"
  && s.state.circuits.some((c) => c.peer === peer && c.mode === "Quarantined"));

class Row {
  word = el("span", { class: "pill" });
  who = el("strong");
  why = el("span", { class: "why" });
  help = new Help();
  facts = el("span", { class: "note" });
  elsewhere = el("span", { class: "note elsewhere" });
  lead = el("span");
  pages = new List(this.elsewhere, () => ({ root: el("a") }), this.lead);
  root = el("li", {}, this.word, this.who, this.why, this.help.root, this.facts, this.elsewhere);

  // A line of the kind "observer" is about a node that has trouble with the others, while they have none with it.
  fill({ kind, node, troubles, first: { circuit, observer } }, running, nodes, runbook) {
    const position = positionOf(circuit);
    const observers = seenBy(troubles.map((trouble) => trouble.observer), nodes);
    const peers = seenBy(troubles.map((trouble) => trouble.peer), nodes);
    setClass(this.root, `tone-${position.tone}`);
    setText(this.word, position.word);
    setClass(this.who, kind === "link" ? "link" : "peer");
    setText(this.who, kind === "link" ? `${observers} → ${node}` : node);
    setText(this.why, kind === "observer" ? `towards ${peers}: ${whyOf(circuit.trouble)}` : whyOf(circuit.trouble));
    this.help.fill(runbook, circuit.trouble.alert);
    setText(this.facts, [
      kind === "link" && circuit.mode === "Automatic" && !circuit.evidence
        && "the fault may be at either end, or between them",
      sinceOf(circuit.trouble, running.get(observer).now),
      silence(circuit),
      undelivered(circuit) > 0 && `${plural(undelivered(circuit), "message", "messages")} undelivered`,
      lately(circuit),
      detour(circuit),
      kind === "cause" && nodes > 1 && `seen by ${observers}`,
      kind !== "link" && running.has(node) && reachOf(running.get(node).state),
      kind !== "observer" && hostOf(circuit.address),
    ].filter(Boolean).join(" · "));
    const others = isCharged(circuit) ? quarantining([...running.values()], circuit.peer) : [];
    setHidden(this.elsewhere, others.length === 0);
    setText(this.lead, others.length > 0 ? "Quarantined on other nodes:" : "");
    this.pages.show(others, (stream) => stream, ({ root }, stream) => {
      setText(root, stream.name);
      setAttribute(root, "href", stream.link);
    });
  }
}

// A node that is reached, but whose own health check fails.
class UnreadyRow {
  who = el("strong", { class: "peer" });
  why = el("span", { class: "why" });
  help = new Help();
  root = el("li", { class: `tone-${positions.notReady.tone}` },
    el("span", { class: "pill" }, positions.notReady.word), this.who, this.why, this.help.root);

  fill({ node, why }, _running, _nodes, runbook) {
    setText(this.who, node);
    setText(this.why, why);
    this.help.fill(runbook, "NotReady");
  }
}

const reachOf = ({ circuits }) =>
  `reaches ${circuits.filter(isReached).length} of ${plural(circuits.length, "peer", "peers")} itself`;

// Returns the host and the port of an actor's path.
const hostOf = (path) => /@([^/]+)/.exec(path ?? "")?.[1] ?? path;

// now: by the clock of the node that reports the trouble.
export function sinceOf(trouble, now) {
  if (!trouble?.since) return "";
  const length = Math.max(0, (now - Date.parse(trouble.since)) / 1000);
  return `since ${when(trouble.since)}${length >= 60 ? ` (${time(length).replace(/ \d+ s$/, "")})` : ""}`;
}

export function seenBy(observers, nodes) {
  return observers.length <= MOST_NAMED ? observers.join(", ") : `${observers.length} of ${nodes} nodes`;
}
