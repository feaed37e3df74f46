// The first line: may the protocol go on?

import { el, setClass, setText } from "./dom.js";
import { plural } from "./format.js";
import { isReached, positionOf, withoutClients } from "./circuit.js";
import { whatToDo } from "./trouble.js";

export class QuorumLine {
  constructor(root) {
    this.verdict = el("p", { class: "verdict", role: "status", "aria-live": "polite" });
    this.sentence = el("p", { class: "sentence" });
    this.detail = el("span");
    this.help = el("span");
    this.bar = el("div", { class: "bar", "aria-hidden": "true" });
    root.append(
      el("div", { class: "quorum-words" }, el("div", { class: "first" }, this.verdict, this.sentence),
        el("p", { class: "note" }, this.detail, this.help)),
      this.bar);
  }

  render(stream, hasTrouble) {
    const reading = read(stream, hasTrouble);
    setText(this.verdict, reading.verdict);
    setClass(this.verdict, `verdict tone-${reading.tone}`);
    setText(this.sentence, reading.sentence);
    setText(this.detail, reading.detail);
    this.link(stream?.state);
    this.draw(stream);
  }

  link(state) {
    const key = JSON.stringify([state?.runbook, state?.quorum?.alert]);
    if (key === this.linked) return;
    this.linked = key;
    const help = whatToDo(state?.runbook, state?.quorum?.alert);
    this.help.replaceChildren(...(help ? [" · ", help] : []));
  }

  // One block a member, as wide as it weighs; the mark stands where a quorum is full.
  draw(stream) {
    const { quorum, circuits } = stream?.state ?? {};
    const key = JSON.stringify([quorum, circuits?.map((c) => [c.peer, c.weight, c.state, c.suspected, c.reach])]);
    if (key === this.drawn) return;
    this.drawn = key;
    this.bar.replaceChildren();
    if (!quorum) return;
    const members = circuits.filter((c) => c.weight > 0);
    const reached = members.filter(isReached);
    const others = members.filter((c) => !isReached(c));
    const weightOf = (some) => some.reduce((sum, c) => sum + c.weight, 0);
    const away = Math.max(0, quorum.total - quorum.reached - weightOf(others)); // Missing members that are no peers.
    const own = quorum.total - weightOf(members) - away;
    const block = (weight, tone) => {
      const node = el("span", { class: `block tone-${tone}` });
      node.style.flexGrow = weight;
      return node;
    };
    const mark = el("i", { class: "mark" });
    mark.style.left = `${(100 * quorum.quorum) / quorum.total}%`;
    this.bar.append(
      ...(own > 0 ? [block(own, "self")] : []),
      ...reached.map((c) => block(c.weight, "closed")),
      ...others.map((c) => block(c.weight, positionOf(c).tone)),
      ...(away > 0 ? [block(away, "open")] : []),
      mark,
      el("span", { class: "mark-word" }, `quorum ${quorum.quorum}`));
    this.bar.lastChild.style.left = mark.style.left;
  }
}

const notUnderstood = {
  verdict: "Not understood",
  tone: "open",
  sentence: "This page cannot read the data of this node.",
  detail: "Reload the page: the node may have another version now.",
};

function read(stream, hasTrouble) {
  if (stream?.flow === "wrong" && !stream.state) return notUnderstood;
  if (!stream?.state) return { verdict: "Connecting", tone: "idle", sentence: "Connecting to the node.", detail: "" };
  const state = { ...stream.state, circuits: withoutClients(stream.state.circuits) };
  const stale = stream.flow !== "live";
  const open = state.circuits.filter((c) => c.state === "Open").length;
  const half = state.circuits.filter((c) => c.state === "HalfOpen").length;
  const opened = plural(open, "circuit open", "circuits open") + (half ? `, ${half} half-open` : "");
  if (!state.running) return { verdict: "Down", tone: "open", sentence: `${state.node} is down.`, detail: "" };
  const q = state.quorum;
  if (!q) return loose(state, opened, stale, hasTrouble);
  const sentence = `${q.reached} of ${q.total} reachable, tolerates ${q.faulty}, ${opened}, margin ${q.margin}`;
  const detail = [
    viewOf(state),
    q.localIsolation && "this node may be cut off itself",
    `quorum ${q.quorum}`,
    `epoch ${q.epoch}`,
    q.refusals && `a circuit was kept closed ${plural(q.refusals, "time", "times")} to protect the quorum`,
    q.evictions && `${plural(q.evictions, "peer was", "peers were")} let back in to stay within the limit`,
  ].filter(Boolean).join(" · ");
  return { ...verdict(q, stale, hasTrouble), sentence, detail };
}

const viewOf = (state) => `as ${state.node} sees it${state.instance ? ` · instance ${state.instance}` : ""}`;

function loose(state, opened, stale, hasTrouble) {
  const reached = state.circuits.filter(isReached).length;
  const missing = reached === 0 ? "None reachable" : "Some cut off";
  return {
    verdict: stale ? "Stale" : reached === state.circuits.length ? "All reachable" : missing,
    tone: stale ? "idle" : reached === state.circuits.length && !hasTrouble ? "closed" : "half",
    sentence: `${reached} of ${plural(state.circuits.length, "peer", "peers")} reachable, ${opened}`,
    detail: `${viewOf(state)} · no members are declared, so any number of circuits may open`,
  };
}

function verdict(q, stale, hasTrouble) {
  if (stale) return { verdict: "Stale", tone: "idle" };
  if (q.reached < q.quorum) return { verdict: "No quorum", tone: "open" };
  if (q.localIsolation) return { verdict: "Cut off", tone: "open" };
  if (q.margin < 0) return { verdict: "Over the limit", tone: "open" };
  if (q.reached - q.quorum < 1 || q.margin === 0) return { verdict: "At the limit", tone: "half" };
  if (q.reached < q.total || hasTrouble) return { verdict: "Degraded", tone: "half" };
  return { verdict: "Healthy", tone: "closed" };
}
