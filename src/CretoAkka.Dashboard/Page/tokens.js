// The token for reading stays in the browser, so that a bookmark works. The token for commands stays in this tab, and
// goes only to the node that serves the page.

const [READING, COMMANDS] = ["creto-read-token", "creto-token"];
const MARK = "#token=";

// One proxy may serve the pages of nodes with different tokens.
const ofPage = () => `${READING} ${location.pathname.replace(/\/$/, "")}`;

export const tokens = {
  get reading() { return sessionStorage.getItem(READING) || (localStorage.getItem(ofPage()) ?? ""); },
  set reading(token) { sessionStorage.setItem(READING, token); },
  get commands() { return sessionStorage.getItem(COMMANDS) ?? ""; },
  set commands(token) { sessionStorage.setItem(COMMANDS, token); },
};

export const onlyReads = (token) => /^read-.{32}$/.test(token);

export function keep(token) {
  tokens[onlyReads(token) ? "reading" : "commands"] = token;
}

// Keeps the token that the node has named for reading, also for later visits.
export function remember(token) {
  tokens.reading = token;
  localStorage.setItem(ofPage(), token);
}

export function drop(token) {
  if (localStorage.getItem(ofPage()) === token) localStorage.removeItem(ofPage());
  if (tokens.reading === token) tokens.reading = "";
  if (tokens.commands === token) tokens.commands = "";
}

// text: a token, or a link that carries one.
export function tokenIn(text) {
  if (!text.includes(MARK)) return text.trim();
  const given = text.slice(text.indexOf(MARK) + MARK.length).trim();
  return new URLSearchParams(`token=${given.replaceAll("+", "%2B").replaceAll("&", "%26")}`).get("token");
}

// A link may carry a token behind #, which no browser sends anywhere. Returns whether it did.
export function keepTokenOfLink() {
  const token = location.hash.startsWith(MARK) && tokenIn(location.hash);
  if (!token) return false;
  history.replaceState(null, "", location.pathname + location.search);
  keep(token);
  return true;
}

// A proxy's password takes the header Authorization, but a browser sends that password only to the page's own address.
export function headersFor(token, isOwn = true) {
  const text = token.replace(/[^!-~]/g, "?");
  if (!text) return {};
  return isOwn ? { "Creto-Token": text } : { Authorization: `Bearer ${text}` };
}
