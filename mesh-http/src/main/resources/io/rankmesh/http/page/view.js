/** What the user has chosen, by the key of a world or list. It survives refreshes. */
export const view = {
  expanded: new Map(),
  colouring: new Map(),
  stacks: new Map(),
};

let render = () => {};
let isScheduled = false;

export function onRender(listener) {
  render = listener;
}

/** Renders the page before the next frame. A hidden page has no frames. */
export function scheduleRender() {
  if (!isScheduled) {
    isScheduled = true;
    requestAnimationFrame(() => {
      isScheduled = false;
      render();
    });
  }
}

/** Identifies a world on the page. Finished worlds have an id, as they may share a name. */
export function keyOf({name, id}) {
  return id ? 'finished-' + id : 'world-' + name;
}
