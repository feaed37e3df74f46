// The link to a section of the runbook.
import { el, setAttribute, setHidden, setText } from "./dom.js";

// A user of the packages does not have this file, so the node serves a copy.
const DEFAULT_RUNBOOK = "docs/runbook.md";
const builtIn = new URL("runbook.html", import.meta.url);

export class Help {
  root = el("a", { class: "help", target: "_blank", rel: "noopener noreferrer", hidden: true });

  // The runbook is that of the page's own node. Another node chooses only the name of the alert.
  fill(runbook, alert) {
    const isShown = Boolean(runbook) && /^[A-Za-z]{1,40}$/.test(alert ?? "");
    const address = isShown && `${runbook === DEFAULT_RUNBOOK ? builtIn : runbook}#${alert.toLowerCase()}`;
    const isLink = /^https?:\/\//.test(address);
    setHidden(this.root, !isShown);
    setAttribute(this.root, "href", isLink ? address : null);
    setText(this.root, isShown ? `What to do: ${isLink ? alert : address}` : "");
  }
}

// Puts the runbook into the browser's cache, because it is needed most when its node is dead.
export function prefetchRunbook() {
  for (const file of [builtIn, new URL("runbook.css", builtIn)])
    fetch(file, { cache: "no-cache" }).then((answer) => answer.blob()).catch(() => {});
}
