// The first line: draws the verdict.

import { el, setClass, setHidden, setText } from "./dom.js";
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

  render({ verdict, tone, sentence, detail, alert, members, groups }, runbook) {
    setText(this.verdict, verdict);
    setClass(this.verdict, `verdict tone-${tone}`);
    setText(this.sentence, sentence);
    setText(this.detail, detail ?? "");
    this.help.fill(runbook, alert);
    const key = JSON.stringify([members, members && [...members.weights], groups]);
    if (key === this.drawn) return;
    this.drawn = key;
    this.bar.replaceChildren();
    setHidden(this.bar, !members && !groups);
    if (groups) this.drawGroups(groups);
    else if (members) this.drawMembers(members);
  }

  // One block for each state, as wide as its share of the groups.
  drawGroups({ whole, reduced, atRisk, lost }) {
    const counts = [[whole + reduced, "safe", "closed"], [atRisk, "at risk", "half"], [lost, "lost", "open"]]
      .filter(([count]) => count > 0);
    this.bar.append(
      ...counts.flatMap(([count, , tone]) => blocks([], count, tone)),
      el("span", { class: "bar-words" }, counts.map(([count, word]) => `${count} ${word}`).join(" · ")));
  }

  // One block a member, as wide as it weighs. The available members come first, and only they are filled.
  drawMembers({ total, quorum, weights, available, weight, others }) {
    const weightsOf = (names) => names.map((name) => weights.get(name));
    const mark = el("i", { class: "mark" });
    mark.style.left = `${(100 * quorum) / total}%`;
    this.bar.append(
      ...blocks(weightsOf(available), weight, "closed"),
      ...blocks(weightsOf(Object.values(others).flat()), total - weight, "open"),
      mark,
      el("span", { class: "mark-word" }, `needs ${quorum}`));
    this.bar.lastChild.style.left = mark.style.left;
  }
}

// The rest of the total are members that are no peers.
function blocks(weights, total, tone) {
  const rest = weights.reduce((left, weight) => left - weight, total);
  return [rest, ...weights].filter((weight) => weight > 0).map((weight) => {
    const block = el("span", { class: `block tone-${tone}` });
    block.style.flexGrow = weight;
    return block;
  });
}
