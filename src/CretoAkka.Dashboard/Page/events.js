// Reads a node's server-sent events. The browser's EventSource cannot send a token.

// Yields the kind and the data of each event, until the connection ends. A node writes the data as one line. A line
// that is longer than the limit ends the stream with a state that cannot be read.
export async function* eventsOf(body, limit) {
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  let [kind, rest] = ["", ""];
  while (rest.length <= limit) {
    const { value } = await reader.read().catch(() => ({}));
    if (value === undefined) return;
    const lines = value.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop();
    for (const line of lines) {
      if (line.startsWith("event: ")) kind = line.slice("event: ".length);
      else if (line.startsWith("data: ")) yield [kind, line.slice("data: ".length)];
    }
  }
  yield ["state", ""];
}
