// Wires streams to what is shown. What a stream says is drawn at once; what counts down, ten times a second.

import { byId, el, setClass, setText } from "./dom.js";
import { byName, plural } from "./format.js";
import { unreadyOf, whyOf, withoutClients, wordOf } from "./circuit.js";
import { NodeStream } from "./streams.js";
import { QuorumLine } from "./quorum.js";
import { flowClass, flowText, Matrix } from "./matrix.js";
import { Cards } from "./cards.js";
import { Instances } from "./instances.js";
import { byOperators, everything, Timeline } from "./timeline.js";
import { isOfIsolation } from "./outages.js";
import { Troubles } from "./trouble.js";
import { LatencyChart } from "./chart.js";
import { Control, say } from "./control.js";
import { prefetchRunbook } from "./help.js";
import { renderPanel } from "./panel.js";
import { keepTokenOfLink } from "./tokens.js";
import { verdictOf } from "./verdict.js";

const TICK = 100;
const MANY = 400;
const MOST_NODES = 8;
const MOST_SAID = 4;
const asked = new URLSearchParams(location.search).get("instance");
const query = asked === null ? "" : `?instance=${encodeURIComponent(asked)}`;
const api = document.querySelector('meta[name="creto-api"]').content;
const root = new URL(api, location.href).href.replace(/\/$/, "");
// The demo lists its nodes as 127.0.0.1, and they answer a page on localhost too.
const here = (nodes) =>
  (nodes.includes(location.origin) ? location.origin : location.origin.replace("//localhost:", "//127.0.0.1:"));
keepTokenOfLink();
const own = new NodeStream(root, query, true, changed);
const control = new Control(own, () => streams, render);
const quorum = new QuorumLine(byId("quorum"));
const troubles = new Troubles(byId("trouble"), byId("troubles"), byId("troubles-more"));
const matrix = new Matrix(byId("matrix"), choose);
const cards = new Cards(byId("cards"), control, byId("peers-all"));
const timeline = new Timeline(byId("timeline"), "No circuit has changed yet.", everything);
const acts = new Timeline(byId("acts"), "No commands yet.", byOperators);
const chart = new LatencyChart();
const instances = new Instances(byId("instances"));

let streams = [own];
let chosen = own;
let isNews = true;
let happened = 0;

function choose(stream) {
  chosen = stream;
  render();
}

function changed(stream, kind, data) {
  nameUnheard();
  nameApart();
  isNews = true;
  // What another node says is drawn at the next tick: it must not have the page draw as often as it likes.
  if (kind === "wrong token") say("The token is wrong, or the node has restarted with another one.");
  if (stream === own) control.draw();
  if (data === null || stream !== own) return;
  if (kind === "hello") follow(data.nodes);
  // What comes before the first state has happened before this page was opened.
  if (kind === "entries" && data.length && own.state) announce(data.filter((e) => !isOfIsolation(e)));
  if (kind === "hello") control.check();
  render();
}

// Streams stay once they are: a node that left the list has stopped, and says so by being stale.
function follow(nodes) {
  const known = new Set(streams.map((s) => s.base));
  const others = nodes.filter((node) => node !== here(nodes) && !known.has(node));
  const added = others.map((node) => new NodeStream(node, query, false, changed));
  const place = (s) => (s === own ? nodes.indexOf(here(nodes)) : nodes.indexOf(s.base));
  streams = [...streams, ...added].sort((a, b) => place(a) - place(b));
}

// A node that has never answered has not said its name. If there are as many peers without a row, those are their
// names. The order does not matter, because such rows are all empty.
function nameUnheard() {
  if (!own.state?.running) return;
  const unheard = streams.filter((s) => !s.hello && s.flow === "none");
  const named = new Set(streams.map((s) => s.hello?.node));
  const peers = withoutClients(own.state.circuits).map((c) => c.peer).filter((peer) => !named.has(peer));
  const names = peers.length === unheard.length ? peers.sort(byName) : [];
  for (const stream of streams) stream.presumed = names[unheard.indexOf(stream)];
}

// This node's name is its own, and of two others the one that is named first has it.
function nameApart() {
  const taken = new Set([own.said]);
  for (const stream of streams.filter((s) => s !== own)) {
    stream.isDoubted = taken.has(stream.said);
    taken.add(stream.said);
  }
}

// Read out: what comes together is said together, and of very much the latest.
function announce(entries) {
  const told = entries.slice(-MOST_SAID).map((e) => `${e.peer ?? own.name}: ${wordOf(e)}, ${whyOf(e)}.`);
  const more = entries.length - told.length;
  setText(byId("news"), (more ? `${plural(more, "entry", "entries")} before. ` : "") + told.join(" "));
}

function render() {
  troubles.render(streams, own);
  const verdict = verdictOf(streams, troubles.count > 0);
  quorum.render(verdict, own.state?.runbook);
  matrix.render(streams, chosen, own);
  instances.render(own.state);
  cards.render(chosen, own.state?.runbook, unreadyOf(streams));
  if (isNews) {
    happened = timeline.render(streams);
    acts.render(streams);
    isNews = false;
  }
  chart.render(chosen);
  renderPanel(own, control);
  renderTitle(verdict);
  renderWords();
}

function renderTitle({ verdict, tone }) {
  const name = own.flow === "live" ? own.name : `${own.name} (${own.flow})`;
  const title = tone === "open" || tone === "half" ? `${verdict} · ${name}` : name;
  if (own.heardAt !== null && document.title !== title) document.title = title;
}

function renderWords() {
  const whose = chosen === own || !control.isReady ? "" : `; commands to ${chosen.name} need its own page`;
  const flow = chosen.flow === "live" ? "" : `, ${flowText(chosen)}`;
  setText(byId("peers-note"), `as ${chosen.name} sees them${flow}${whose}`);
  setText(byId("timeline-note"), `newest first, of ${plural(streams.length, "node", "nodes")}`
    + (happened ? `, ${plural(happened, "entry", "entries")}` : ""));
  const nodes = own.hello?.nodes ?? [];
  const isUnlisted = !nodes.includes(here(nodes)) && streams.some((s) => s !== own && s.flow === "none");
  const isRefused = own.flow === "live" && streams.some((s) => s.refusal === 401);
  setText(byId("matrix-origin"), isUnlisted
    ? `Other nodes answer only the pages in creto.dashboard.nodes, and ${location.origin} is not among them. `
      + `Open this page at one of those addresses, such as ${nodes[0]}.`
    : isRefused ? "Nodes on one page need the same creto.dashboard.token, or must all allow everybody." : "");
  renderNodes();
}

// Of many nodes those whose stream does not flow.
function renderNodes() {
  const list = byId("nodes");
  const silent = streams.filter((stream) => flowClass(stream) !== "live");
  const shown = streams.length > MOST_NODES ? silent.slice(0, MOST_NODES) : streams;
  const rest = streams.length - shown.length;
  if (list.children.length !== shown.length + (rest ? 1 : 0)) {
    const items = shown.map(() => el("li", {}, el("b"), " ", el("span")));
    list.replaceChildren(...items, ...(rest ? [el("li")] : []));
  }
  for (const [i, stream] of shown.entries()) {
    setClass(list.children[i], `flow ${flowClass(stream)}`);
    setText(list.children[i].firstChild, stream.name);
    setText(list.children[i].lastChild, flowText(stream));
  }
  if (!rest) return;
  const live = streams.length - silent.length;
  setClass(list.lastChild, `flow ${live ? "live" : "none"}`);
  setText(list.lastChild, `${live} of ${streams.length} nodes live`);
}

render();
prefetchRunbook();

// So many cells and cards are not counted down ten times a second.
let ticks = 0;
setInterval(() => {
  ticks++;
  if (streams.length * (own.state?.circuits.length ?? 0) <= MANY || ticks % 10 === 0) render();
}, TICK);
