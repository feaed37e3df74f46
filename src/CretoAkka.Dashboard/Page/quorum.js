// The first line: may the protocol go on?

import { el, setClass, setHidden, setText } from "./dom.js";
import { time } from "./format.js";
import { isReached, withoutClients } from "./circuit.js";
import { Help } from "./help.js";

export class QuorumLine {
  constructor(root) {
    this.verdict = el("p", { class: "verdict", role: "status", "aria-live": "polite" });
    this.sentence = el("p", { class: "sentence" });
    this.detail = el("span");
    this.help = new Help();
    this.bar = el("div", { class: "bar", "aria-hidden": "true" });
    root.append(
      el("div", { class: "quorum-words" }, el("div", { class: "first" }, this.verdict, this.sentence),
        el("p", { class: "note" }, this.detail, this.help.root)),
      this.bar);
  }

  render(stream, hasTrouble) {
    const reading = read(stream, hasTrouble);
    setText(this.verdict, reading.verdict);
    setClass(this.verdict, `verdict tone-${reading.tone}`);
    setText(this.sentence, reading.sentence);
    setText(this.detail, reading.detail ?? "");
    // The last state of a node that is gone would look like the present.
    const state = stream.flow === "live" ? stream.state : null;
    this.help.fill(state?.runbook, (state?.groups ?? state?.quorum)?.alert);
    this.draw(state);
  }

  draw(state) {
    const { quorum, groups, circuits } = state ?? {};
    const key = JSON.stringify([quorum, groups, circuits?.map((c) => [c.weight, c.reach])]);
    if (key === this.drawn) return;
    this.drawn = key;
    this.bar.replaceChildren();
    setHidden(this.bar, !quorum && !groups);
    if (groups) this.drawGroups(groups);
    else if (quorum) this.drawMembers(quorum, circuits);
  }

  // One block for each state, as wide as its share of the groups.
  drawGroups({ whole, reduced, atRisk, lost }) {
    const counts = [[whole + reduced, "safe", "closed"], [atRisk, "at risk", "half"], [lost, "lost", "open"]]
      .filter(([count]) => count > 0);
    this.bar.append(
      ...counts.flatMap(([count, , tone]) => blocks([], count, tone)),
      el("span", { class: "bar-words" }, counts.map(([count, word]) => `${count} ${word}`).join(" · ")));
  }

  // One block a member, as wide as it weighs. The reached members come first, and only they are filled.
  drawMembers(quorum, circuits) {
    const members = circuits.filter((c) => c.weight > 0);
    const mark = el("i", { class: "mark" });
    mark.style.left = `${(100 * quorum.quorum) / quorum.total}%`;
    this.bar.append(
      ...blocks(members.filter(isReached), quorum.reached, "closed"),
      ...blocks(members.filter((c) => !isReached(c)), quorum.total - quorum.reached, "open"),
      mark,
      el("span", { class: "mark-word" }, `needs ${quorum.quorum}`));
    this.bar.lastChild.style.left = mark.style.left;
  }
}

// The rest of the total is this node itself, or members that are no peers.
function blocks(members, total, tone) {
  const weights = members.map((c) => c.weight);
  const rest = weights.reduce((left, weight) => left - weight, total);
  return [rest, ...weights].filter((weight) => weight > 0).map((weight) => {
    const block = el("span", { class: `block tone-${tone}` });
    block.style.flexGrow = weight;
    return block;
  });
}

const notUnderstood = {
  verdict: "Not understood",
  tone: "open",
  sentence: "This page cannot read the data of this node.",
  detail: "Reload the page: the node may have another version now.",
};

const refusals = {
  401: {
    verdict: "Token needed",
    tone: "idle",
    sentence: "Open the link that this node logged at its start, or enter its creto.dashboard.token above.",
  },
  404: { verdict: "Not found", tone: "open", sentence: "This node has no such instance of circuits." },
  other: { verdict: "Refused", tone: "open", sentence: "This node does not let you read it. Reload the page." },
};

function read(stream, hasTrouble) {
  const { state, flow } = stream;
  if (flow === "wrong") return notUnderstood;
  if (flow === "refused") return refusals[stream.refusal] ?? refusals.other;
  if (flow === "stale") {
    const sentence = `${stream.name} has not answered this page for ${time(Math.floor(stream.silence))}.`;
    return { verdict: "No connection", tone: "open", sentence };
  }
  if (!state) return { verdict: "Connecting", tone: "idle", sentence: "Connecting to the node." };
  const detail = [state.instance && `This is the instance ${state.instance}.`, state.groups?.worst, state.advice];
  return { ...verdict(state, hasTrouble), sentence: state.headline ?? "", detail: detail.filter(Boolean).join(" ") };
}

// "Healthy" and "Degraded" are words of the health check, which looks at other things.
function verdict({ running, quorum, groups, circuits }, hasTrouble) {
  if (!running) return { verdict: "Down", tone: "open" };
  if (groups?.lost > 0) return { verdict: groups.lost < groups.total ? "Groups lost" : "No quorum", tone: "open" };
  if (groups?.atRisk > 0) return { verdict: "Quorum at risk", tone: "half" };
  if (groups?.reduced > 0) return { verdict: "Needs attention", tone: "half" };
  const q = groups ? null : quorum;
  if (q && q.reached < q.quorum) return { verdict: "No quorum", tone: "open" };
  if (q && q.reached < q.total && (q.alert || q.reached === q.quorum))
    return { verdict: "Quorum at risk", tone: "half" };
  const peers = withoutClients(circuits);
  if (!q && peers.length === 0) return { verdict: "No peers", tone: "idle" };
  if (!q && !groups && !peers.some(isReached)) return { verdict: "None reached", tone: "open" };
  if (hasTrouble || !peers.every(isReached) || q?.reached < q?.total)
    return { verdict: "Needs attention", tone: "half" };
  return { verdict: "All reached", tone: "closed" };
}
