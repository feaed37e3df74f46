// Elements out of data. Texts become text nodes and nothing else: what a peer calls itself is never markup.

export function el(tag, props, ...children) {
  return fill(document.createElement(tag), props, children);
}

// The same for pictures.
export function svg(tag, props, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), props, children);
}

function fill(node, props, children) {
  for (const [name, value] of Object.entries(props ?? {})) {
    if (value === null || value === undefined || value === false) continue;
    if (name.startsWith("on")) node.addEventListener(name.slice(2), value);
    else node.setAttribute(name, value === true ? "" : String(value));
  }
  for (const child of children.flat()) {
    if (child !== null && child !== undefined && child !== false) node.append(child);
  }
  return node;
}

// Touches the page only where something changed, so that a reader's place and focus stay.
export function setText(node, text) {
  const next = String(text);
  if (node.textContent !== next) node.textContent = next;
}

export function setClass(node, name) {
  if (node.className !== name) node.className = name;
}

export function setHidden(node, hidden) {
  if (node.hidden !== hidden) node.hidden = hidden;
}

// Null removes the attribute.
export function setAttribute(node, name, value) {
  if (value === null) node.removeAttribute(name);
  else if (node.getAttribute(name) !== String(value)) node.setAttribute(name, value);
}

// Runs a change. If that hides or removes the control that has the focus, the field or the last button gets it.
export function keepFocusIn(root, change) {
  const focused = root.contains(document.activeElement) && document.activeElement;
  change();
  if (!focused || (focused.isConnected && !focused.hidden)) return;
  const control = root.querySelector("input") ?? [...root.querySelectorAll("button:not([hidden])")].at(-1);
  if (!control) root.tabIndex = -1;
  (control ?? root).focus({ preventScroll: true });
}

// The children of an element, one view for each item. An item keeps its view, so a click or a selection survives.
export class List {
  // create: makes the view of an item, which has its element as "root". leading: elements before those of the items.
  constructor(root, create, ...leading) {
    this.root = root;
    this.create = create;
    this.leading = leading;
    this.views = new Map();
  }

  show(items, keyOf, fill) {
    const before = this.views;
    this.views = new Map();
    for (const item of items) {
      const view = before.get(keyOf(item)) ?? this.create(item);
      this.views.set(keyOf(item), view);
      fill?.(view, item);
    }
    this.arrange([...this.leading, ...[...this.views.values()].map((view) => view.root)]);
  }

  // Only the elements that must move do. One that moves loses the focus, and gets it back.
  arrange(elements) {
    const [focused, wanted] = [document.activeElement, new Set(elements)];
    for (const gone of [...this.root.children].filter((child) => !wanted.has(child))) gone.remove();
    let place = this.root.firstElementChild;
    for (const element of elements) {
      if (element === place) place = place.nextElementSibling;
      else this.root.insertBefore(element, place);
    }
    if (focused !== document.activeElement && this.root.contains(focused)) focused.focus({ preventScroll: true });
  }
}

export const byId = (id) => document.getElementById(id);
