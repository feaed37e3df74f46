// What an operator may do, with the token. Without control there is not a button on the page.

import { byId, el, keepFocusIn, setHidden } from "./dom.js";
import { drop, headersFor, keep, keepTokenOfLink, onlyReads, tokenIn, tokens } from "./tokens.js";
import { quarantining } from "./trouble.js";

const SHOWN_FOR = 8000;
const OFFERED_FOR = 15000;
// A node refuses a command that it reads later than this, so one that has had no answer cannot run afterwards.
const DEADLINE = 5000;
const PATIENCE = 8000;
const PATIENCE_FOR_PANEL = 60000;
const NO_ANSWER = "The node did not answer. The command will not run later; the page will show whether it has run.";
const ONLY_READS = "This token only reads. For commands, enter the node's creto.dashboard.token.";

export class Control {
  constructor(stream, allStreams, changed) {
    this.stream = stream;
    this.allStreams = allStreams;
    this.changed = changed;
    this.accepted = null;
    addEventListener("hashchange", () => keepTokenOfLink() && this.useTokens());
  }

  get isReady() {
    return this.stream.hello?.control === true && this.accepted === tokens.commands;
  }

  useTokens() {
    if (this.stream.refusal) this.stream.open();
    else this.check();
  }

  forget() {
    tokens.commands = "";
    this.draw();
  }

  // Asks the node whether it takes the token for commands. Each hello repeats that until it does.
  async check() {
    const token = tokens.commands;
    this.draw();
    if (!this.stream.hello?.control || !token || this.isReady) return;
    const reply = await this.post("/api/circuit-access");
    if (reply.reply === "Done") this.accepted = token;
    if (this.isReady) byId("said").classList.remove("shown");
    else say(reply.isLost ? "The node has not checked the token yet." : reply.message);
    this.draw();
  }

  draw() {
    const { hello, refusal } = this.stream;
    const shown = refusal === 401 ? "locked" : hello && (!hello.control ? "off" : this.isReady ? "allowed" : "asks");
    if (!shown || shown === this.shown) return;
    this.shown = shown;
    const note = (text) => el("span", { class: "note" }, text);
    const label = shown === "locked" ? "Token" : "Token for commands";
    const input = el("input", { type: "password", autocomplete: "off", "aria-label": label });
    const onsubmit = (e) => {
      e.preventDefault();
      const token = tokenIn(input.value);
      if (shown === "asks" && onlyReads(token)) return say(ONLY_READS);
      keep(token);
      this.useTokens();
    };
    const form = el("form", { onsubmit }, input, el("button", { type: "submit" }, "Use"));
    keepFocusIn(byId("access"), () => byId("access").replaceChildren(...{
      locked: [note("This page needs a token."), form],
      off: [note("Commands are off: see creto.dashboard.allow-control.")],
      asks: [note("Commands need a token."), form],
      allowed: [note("Commands are allowed."),
        el("button", { type: "button", class: "quiet-button", onclick: () => this.forget() }, "Forget token")],
    }[shown]));
    this.changed();
  }

  async post(path, { body, deadline, patience = PATIENCE } = {}) {
    const [token, stream] = [tokens.commands, this.stream];
    try {
      const answer = await fetch(`${stream.base}${path}${stream.query}`, {
        method: "POST",
        headers: {
          ...headersFor(token),
          "Content-Type": "application/json",
          ...(deadline && { "Creto-Deadline": deadline }),
        },
        body: body && JSON.stringify(body),
        signal: AbortSignal.timeout(patience),
      });
      const [text, type] = [await answer.text(), answer.headers.get("Content-Type") ?? ""];
      if (answer.status === 401) drop(token);
      if (type.startsWith("application/json")) return JSON.parse(text);
      if (type.startsWith("text/plain")) return { reply: "Failed", message: text.trim() };
      if (answer.status < 500) return { reply: "Failed", message: `The answer was ${answer.status}.` };
    } catch {
      // This is the same as an error of a proxy.
    }
    return { reply: "Failed", message: NO_ANSWER, isLost: true };
  }

  async command(title, path, options) {
    const { stream } = this;
    const deadline = new Date(Date.parse(stream.state.time) + stream.silence * 1000 + DEADLINE).toISOString();
    say(`${title} Waiting for ${stream.name}.`, { stays: true });
    const late = pause(PATIENCE);
    const reply = await this.post(path, { ...options, deadline });
    if (reply.isLost) await late; // A proxy may have given up while the node can still read the command in time.
    return reply;
  }

  async act(peer, act, body) {
    const title = `${peer}: ${act}.`;
    const reply = await this.command(title, `/api/circuits/${encodeURIComponent(peer)}/${act}`, { body });
    const advice = reply.reply === "BudgetSpent" ? ' To override that, press "Force open anyway".' : "";
    const others = act === "release" ? quarantining(this.allStreams(), peer) : [];
    const links = others.map((stream) => el("a", { href: stream.link }, stream.name));
    say(`${title} ${reply.message}${advice}${links.length ? " It is still quarantined on:" : ""}`,
      { stays: reply.isLost || links.length > 0, links });
    return reply;
  }

  async press({ target, name }) {
    const path = `/api/circuit-panel/${encodeURIComponent(target)}/${encodeURIComponent(name)}`;
    const reply = await this.command(`${target}: ${name}.`, path, { patience: PATIENCE_FOR_PANEL });
    say(reply.message, { stays: reply.isLost });
  }

  buttonsFor(peer) {
    return new Buttons(this, peer);
  }
}

const pause = (length) => new Promise((resolve) => setTimeout(resolve, length));

class Buttons {
  constructor(control, peer) {
    this.length = el("select", { "aria-label": "How long the circuit stays forced" },
      [["", "until reset"], ["60", "for 1 min"], ["600", "for 10 min"]].map(([v, t]) => el("option", { value: v }, t)));
    const seconds = () => (this.length.value ? { seconds: Number(this.length.value) } : undefined);
    const button = (text, act, body = () => undefined) => el("button", {
      type: "button",
      onclick: async () => {
        this.offeredUntil = 0;
        const { reply } = await control.act(peer, act, body());
        if (reply === "BudgetSpent") this.offeredUntil = performance.now() + OFFERED_FOR;
      },
    }, text);
    this.offeredUntil = 0;
    this.release = button("Release", "release");
    this.reset = button("Reset", "reset");
    this.insist = button("Force open anyway", "force-open", () => ({ ...seconds(), overrideBudget: true }));
    this.insist.className = "danger";
    this.forces = [
      button("Force open", "force-open", seconds), button("Force close", "force-close", seconds), this.length,
    ];
    this.root = el("div", { class: "buttons", role: "group", "aria-label": `Commands for ${peer}` },
      this.forces, this.reset, this.release, this.insist);
  }

  // In quarantine nothing but a release is obeyed.
  fill(circuit) {
    const isHeld = circuit.mode === "Quarantined";
    keepFocusIn(this.root, () => {
      for (const node of this.forces) setHidden(node, isHeld);
      setHidden(this.reset, isHeld);
      setHidden(this.release, !isHeld && !circuit.evidence);
      setHidden(this.insist, circuit.state !== "Closed" || performance.now() >= this.offeredUntil);
    });
  }
}

let timer = 0;

export function say(text, { stays, links = [] } = {}) {
  const node = byId("said");
  node.replaceChildren(text, ...links);
  node.classList.add("shown");
  clearTimeout(timer);
  timer = setTimeout(() => node.classList.remove("shown"), stays ? PATIENCE_FOR_PANEL : SHOWN_FOR);
}
