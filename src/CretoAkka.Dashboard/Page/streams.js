// One stream for each node. It is opened again after its end, an error or a silence.

import { latencies } from "./circuit.js";
import { eventsOf } from "./events.js";
import { isKnown, LONGEST_FRAME, read } from "./shape.js";
import { outageOf } from "./outages.js";
import { drop, headersFor, remember, tokens } from "./tokens.js";

const RETRY = 2000;
const REOPEN_AFTER = 10000;
const LONGEST_SILENCE = 3000;
const LONGEST_PATIENCE = 10000;
const KEPT_ENTRIES = 256;
const KEPT_SAMPLES = 600;

export class NodeStream {
  // isOwn: it is the node's that serves the page.
  constructor(base, query, isOwn, changed) {
    this.base = base;
    this.query = query;
    this.isOwn = isOwn;
    this.changed = changed;
    this.hello = null;
    this.state = null;
    this.entries = [];
    this.samples = [];
    this.heardAt = null;
    this.isWrong = false;
    this.isDoubted = false;
    this.refusal = null;
    this.open();
  }

  get address() {
    return this.base.replace(/^https?:\/\//, "") || location.host;
  }

  // What it calls itself.
  get said() {
    return this.state?.node || this.hello?.node || this.presumed || this.address;
  }

  // What the page calls it: a name that another has already does not tell who it is.
  get name() {
    return this.isDoubted ? `${this.said} (${this.address})` : this.said;
  }

  // live: its stream flows. stale: it flowed, and does not. none: it never has. wrong: what it says no node says, and
  // what is shown is what it last said that one does. refused: it does not let this page read.
  get flow() {
    if (this.refusal) return "refused";
    if (this.isWrong) return "wrong";
    if (this.heardAt === null) return "none";
    const asked = Math.min(LONGEST_PATIENCE, 3000 * (this.hello?.interval ?? 1));
    const patience = Math.max(LONGEST_SILENCE, asked);
    return performance.now() - this.heardAt > patience ? "stale" : "live";
  }

  // The link to its own page. A node chooses only the path.
  get link() {
    const url = new URL(this.query, this.base);
    url.pathname = this.state.page ?? "/";
    url.hash = tokens.reading && `token=${tokens.reading}`;
    return url.href;
  }

  get silence() {
    return this.heardAt === null ? null : (performance.now() - this.heardAt) / 1000;
  }

  // Seconds since the state was true; it stands still where the stream does.
  get age() {
    return this.flow === "live" ? this.silence : 0;
  }

  // Opens the stream, in place of the present one.
  async open() {
    this.request?.abort();
    this.reopenIn(REOPEN_AFTER);
    const request = (this.request = new AbortController());
    const token = tokens.reading || (this.isOwn ? tokens.commands : "");
    const answer = await fetch(`${this.base}/api/circuits/stream${this.query}`,
      { headers: headersFor(token, this.isOwn), cache: "no-store", signal: request.signal }).catch(() => null);
    if (request !== this.request) return;
    const isTokenWrong = this.isOwn && answer?.status === 401 && token !== "";
    if (isTokenWrong) drop(token);
    if (isTokenWrong && (tokens.reading || tokens.commands)) return this.open();
    this.refusal = answer?.status >= 400 && answer.status < 500 ? answer.status : null;
    this.changed(this, isTokenWrong ? "wrong token" : "answer", null);
    if (answer?.ok) await this.listen(answer.body);
    request.abort();
    if (request === this.request) this.reopenIn(RETRY);
  }

  // A browser has six connections to a node. So a tab that nobody sees takes one state, and asks again later.
  async listen(body) {
    for await (const [kind, text] of eventsOf(body, this.isOwn ? Infinity : LONGEST_FRAME)) {
      if (isKnown(kind)) this.take(kind, text);
      if (kind === "state" && document.hidden) return;
    }
  }

  reopenIn(delay) {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.open(), delay);
  }

  take(kind, text) {
    this.reopenIn(REOPEN_AFTER);
    let data = read(kind, text, this.isOwn);
    this.isWrong = data === null;
    if (this.isWrong) {
      this.changed(this, kind, null);
      return;
    }
    if (kind === "hello") {
      // Another process counts from 1 again; entries keep the instance that they belong to.
      this.hello = data;
      if (this.isOwn) remember(data.token ?? "");
    } else if (kind === "entries") {
      data = this.add(data);
    } else {
      this.state = data;
      this.heardAt = performance.now(); // Only a state makes the stream live, or the old state would count as new.
      this.sample();
    }
    this.changed(this, kind, data);
  }

  // Returns the entries that are new. A stream that is opened again repeats the others.
  add(entries) {
    const instance = this.hello?.instance;
    const last = this.entries.findLast((e) => e.instance === instance)?.number ?? 0;
    const fresh = entries.filter((e) => e.number > last).map((e) => ({ ...e, instance }));
    this.entries = withoutProbes([...this.entries, ...fresh]).slice(-KEPT_ENTRIES);
    return fresh;
  }

  // The node's clock, which stands still where the stream does.
  get now() {
    return this.state ? Date.parse(this.state.time) + this.age * 1000 : Date.now();
  }

  sample() {
    const at = Date.parse(this.state.time) / 1000;
    const last = this.samples.at(-1);
    if (last && at - last.at < 0.9) return;
    const of = new Map();
    for (const c of this.state.circuits) of.set(c.peer, latencies(c));
    this.samples.push({ at, of });
    if (this.samples.length > KEPT_SAMPLES) this.samples.shift();
  }
}

// Of an outage the first and the last entry say it all; those between them are not to push out anything else.
function withoutProbes(entries) {
  const [first, last] = [new Map(), new Map()];
  for (const entry of entries) {
    const outage = outageOf(entry);
    if (!first.has(outage)) first.set(outage, entry);
    last.set(outage, entry);
  }
  return entries.filter((entry) => {
    const outage = outageOf(entry);
    return outage === null || entry.isManual || first.get(outage) === entry || last.get(outage) === entry;
  });
}
