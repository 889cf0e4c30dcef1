import {el} from './elements.js';
import {count, numbers, place} from './format.js';

/** The states of a rank, in the order in which they need attention. */
export const STATES = {
  LOST: ['×', 'lost'],
  UNREACHABLE: ['?', 'unreachable'],
  ACTOR_FAILED: ['!', 'with a failed actor'],
  PENDING: ['▲', 'starting'],
  ALIVE: ['■', 'alive'],
  COMPLETED: ['✓', 'completed'],
};
const BY_SYMBOL = Object.fromEntries(
  Object.entries(STATES).map(([state, [symbol, word]]) => [
    symbol,
    {word, style: state.toLowerCase()},
  ]),
);
const IS_HEALTHY = /^[■✓]*$/;
const MAX_HOSTS = 20;
const FEW_HOSTS = 4;

/** Shows the ranks of a world by host. Hosts whose ranks are all healthy are collapsed. */
export function rankMap(world, view) {
  const unhealthy = world.hosts.filter((host) => !IS_HEALTHY.test(host.states));
  const healthy = world.hosts.filter((host) => IS_HEALTHY.test(host.states));
  const waiting = world.pending.filter((ranks) => ranks.activity);
  return el(
    'section',
    {'data-key': 'ranks'},
    (unhealthy.length > 0 || waiting.length > 0) && el('h3', {}, 'Ranks'),
    waiting
      .slice(0, 5)
      .map(({first, last, activity}) =>
        el('p', {}, (first === last ? first : `${first} to ${last}`) + ': ' + activity),
      ),
    waiting.length > 5 &&
      el(
        'p',
        {},
        'And ' + count(waiting.length - 5, 'more group') + ' of ranks that have not started.',
      ),
    el(
      'div',
      {
        'data-key': 'map',
        class: 'map',
        role: 'toolbar',
        tabindex: 0,
        'aria-label': `Ranks of ${world.name}. Arrow keys select a rank.`,
      },
      hostList(world, unhealthy.slice(0, MAX_HOSTS)),
      unhealthy.length > MAX_HOSTS &&
        collapsible(
          world,
          'unhealthy',
          count(unhealthy.length - MAX_HOSTS, 'more host') + ' with ranks that are not alive',
          unhealthy.slice(MAX_HOSTS),
          view,
        ),
      healthy.length > 0 &&
        collapsible(world, 'healthy', count(healthy.length, 'healthy host'), healthy, view),
    ),
  );
}

/** Renders the hosts only when expanded, because there can be thousands. */
function collapsible(world, kind, summary, hosts, view) {
  const key = kind + '-' + world.name;
  const isOpen = view.expanded.get(key) ?? world.hosts.length <= FEW_HOSTS;
  return el(
    'details',
    {'data-key': key, open: isOpen},
    el('summary', {}, summary),
    isOpen && hostList(world, hosts),
  );
}

function hostList(world, hosts) {
  const rows = hosts.map(({node, ranks, states}) =>
    el('host-ranks', {'data-key': node, role: 'listitem', world: world.name, ranks, states}),
  );
  return rows.length > 0 && el('div', {class: 'hosts', role: 'list'}, rows);
}

/**
 * A host with a link for each rank. Updates only the links whose state has changed, because a world
 * can have thousands.
 */
class HostRanks extends HTMLElement {
  static observedAttributes = ['ranks', 'states'];

  connectedCallback() {
    this.replaceChildren(el('span', {class: 'host'}), el('span', {class: 'states'}));
    this.update();
  }

  attributeChangedCallback() {
    if (this.isConnected) {
      this.update();
    }
  }

  update() {
    const [host, states] = this.children;
    const text = this.getAttribute('ranks');
    host.replaceChildren(place(this.dataset.key), el('small', {}, ' ranks ' + text));
    const symbols = [...this.getAttribute('states')];
    const ranks = numbers(text);
    const links = [...states.children];
    symbols.forEach((symbol, i) => {
      const proc = `${this.getAttribute('world')}[${ranks[i]}]`;
      const {word, style} = BY_SYMBOL[symbol];
      const title = `${proc} ${word}`;
      const link = links[i] ?? states.appendChild(el('a', {tabindex: -1}));
      if (link.title !== title) {
        link.href = '#' + proc;
        link.title = title;
        link.ariaLabel = title;
        link.className = style;
        link.textContent = symbol;
      }
    });
    links.slice(symbols.length).forEach((link) => link.remove());
  }
}
customElements.define('host-ranks', HostRanks);

/** Moves the focus with the arrow keys, so that the ranks are one stop for the Tab key. */
export function moveInMap(event) {
  const map = event.target.closest('.map');
  const step = {ArrowLeft: -1, ArrowRight: 1, ArrowUp: -1, ArrowDown: 1}[event.key];
  if (!map || !step) {
    return;
  }
  event.preventDefault();
  const row = event.target.closest('.states');
  if (event.key === 'ArrowLeft' || event.key === 'ArrowRight') {
    const ranks = [...map.querySelectorAll('.states a')];
    ranks[ranks.indexOf(event.target) + step]?.focus();
  } else {
    const rows = [...map.querySelectorAll('.states')];
    const column = row ? [...row.children].indexOf(event.target) : 0;
    const next = rows[rows.indexOf(row) + step];
    next?.children[Math.min(column, next.children.length - 1)].focus();
  }
}

/** If the focused rank has moved to another list, the focus follows it, or else stays in the map. */
export function keepFocus(change) {
  const focused = document.activeElement;
  const link = focused.getAttribute('href');
  const map = focused.closest('.map');
  change();
  if (document.activeElement !== focused) {
    const moved = link && map?.querySelector(`[href="${CSS.escape(link)}"]`);
    (focused.isConnected ? focused : moved || map)?.focus({preventScroll: true});
  }
}
