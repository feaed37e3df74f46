// A node may have circuits beside circuits, by name: a link to each of them, where there are several.

import { el, List, setAttribute, setHidden } from "./dom.js";

const UNNAMED = "without a name";

export class Instances {
  constructor(root) {
    this.root = root;
    this.links = new List(root, (name) =>
      ({ root: el("a", { href: `?instance=${encodeURIComponent(name)}` }, name || UNNAMED) }));
  }

  render(state) {
    const names = state?.instances ?? [];
    setHidden(this.root, names.length < 2);
    this.links.show(names, (name) => name,
      (link, name) => setAttribute(link.root, "aria-current", name === (state.instance ?? "") ? "page" : null));
  }
}
