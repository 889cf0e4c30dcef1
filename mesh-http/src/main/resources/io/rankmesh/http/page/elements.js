/** Creates an element. Attributes and children that are null, undefined, false or '' are omitted. */
export function el(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value || value === 0) {
      element.setAttribute(name, value === true ? '' : value);
    }
  }
  element.append(...children.flat().filter((child) => child || child === 0));
  return element;
}

/**
 * Changes the children of an element. Elements that remain are reused, so that they keep the focus
 * and the selection. Those with a `data-key` may move.
 */
export function show(parent, children) {
  const keyed = new Map([...parent.children].map((child) => [child.dataset.key, child]));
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
  // Custom elements create their children from their attributes.
  if (!customElements.get(wanted.localName)) {
    show(old, [...wanted.childNodes]);
  }
}
