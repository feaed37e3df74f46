// The tokens of this tab. The one for commands goes only to the node that serves the page.

const [READING, COMMANDS] = ["creto-read-token", "creto-token"];

export const tokens = {
  get reading() { return sessionStorage.getItem(READING) ?? ""; },
  set reading(token) { sessionStorage.setItem(READING, token); },
  get commands() { return sessionStorage.getItem(COMMANDS) ?? ""; },
  set commands(token) { sessionStorage.setItem(COMMANDS, token); },
};

export function keep(token) {
  tokens[/^read-.{32}$/.test(token) ? "reading" : "commands"] = token;
}

export function drop(token) {
  if (tokens.reading === token) tokens.reading = "";
  if (tokens.commands === token) tokens.commands = "";
}

// A link may carry a token behind #, which no browser sends anywhere. Returns whether it did.
export function keepTokenOfLink() {
  const given = /^#token=(.+)/.exec(location.hash)?.[1];
  if (!given) return false;
  history.replaceState(null, "", location.pathname + location.search);
  keep(new URLSearchParams(`token=${given.replaceAll("+", "%2B").replaceAll("&", "%26")}`).get("token"));
  return true;
}

export const bearer = (token) => (token ? { Authorization: `Bearer ${token.replace(/[^!-~]/g, "?")}` } : {});
