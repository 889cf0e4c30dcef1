/** Creates an element. Attributes and children that are null, undefined, false or '' are omitted. */
export function el(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value || value === 0) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.flat(Infinity).filter((child) => child || child === 0));
  return element;
}

/** Returns the button that switches a list between its first items and all. */
export function showAll(key, isExpanded, size) {
  const toggle = {type: 'button', 'data-toggle': key, 'aria-expanded': String(isExpanded)};
  return el('button', toggle, isExpanded ? 'Show fewer' : 'Show all ' + size);
}

/**
 * Changes the children of an element. Elements that remain are reused, so that they keep the focus
 * and the selection. Those with a `data-key` may move.
 */
export function show(parent, wanted) {
  const children = wanted.filter((child) => child);
  const keyed = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  // An element that leaves must not make the later ones move, which would reset their scrolling.
  const keys = new Set(children.map((child) => child.dataset?.key));
  keyed.forEach((old, key) => key && !keys.has(key) && old.remove());
  let next = parent.firstChild;
  for (const child of children) {
    const key = child.dataset?.key;
    const old = key ? keyed.get(key) : next;
    if (old?.nodeName !== child.nodeName || old.dataset?.key !== key) {
      parent.insertBefore(child, next);
      continue;
    }
    if (old === next) {
      next = next.nextSibling;
    } else {
      parent.insertBefore(old, next);
    }
    change(old, child);
  }
  while (next) {
    const unused = next;
    next = next.nextSibling;
    unused.remove();
  }
}

function change(old, wanted) {
  if (wanted.nodeType === Node.TEXT_NODE) {
    // Screen readers announce text whenever it is set, even if it is unchanged.
    if (old.data !== wanted.data) {
      old.data = wanted.data;
    }
    return;
  }
  for (const {name} of [...old.attributes]) {
    if (!wanted.hasAttribute(name)) {
      old.removeAttribute(name);
    }
  }
  for (const {name, value} of wanted.attributes) {
    if (old.getAttribute(name) !== value) {
      old.setAttribute(name, value);
    }
  }
  // Custom elements create their children from their content.
  if (customElements.get(wanted.localName)) {
    old.content = wanted.content;
  } else {
    show(old, [...wanted.childNodes]);
  }
}
