import {rankHref} from './commands.js';
import {latest} from './documents.js';
import {el} from './elements.js';
import {isFailing} from './findings.js';
import {count, numbers, place, ranksText} from './format.js';
import {MEASURES, statistics} from './measures.js';
import {keyOf, view} from './view.js';

/** The states of a rank, in the order in which they need attention. */
export const STATES = {
  LOST: {symbol: '×', word: 'lost', urgency: 4},
  UNREACHABLE: {symbol: '?', word: 'unreachable', urgency: 3},
  ACTOR_FAILED: {symbol: '!', word: 'with a failed actor', urgency: 2},
  PENDING: {symbol: '▲', word: 'starting', urgency: 1},
  ALIVE: {symbol: '■', word: 'alive', urgency: 0},
  COMPLETED: {symbol: '✓', word: 'completed', urgency: 0},
  STOPPED: {symbol: '□', word: 'stopped', urgency: 0},
};
const BY_SYMBOL = Object.fromEntries(
  Object.entries(STATES).map(([name, state]) => [
    state.symbol,
    {...state, style: name.toLowerCase()},
  ]),
);

/** These bound the number of elements, whatever the size of the world. */
const MAX_HOSTS = 8;
const MAX_HOST_CELLS = 32;
const MAX_WORLD_CELLS = 200;
const MAX_PENDING = 5;

/** Up to this number of ranks, cells are large enough for the rank and its value. */
const FEW_RANKS = 32;
const SHADES = 5;

/**
 * Shows the ranks of a world by host, coloured by state or by a measure. A large world has one row
 * for all ranks, and rows for the hosts that need attention.
 *
 * @param preferred the measure to show unless the user has chosen
 */
export function rankMap(world, preferred) {
  const {measures = {}} = latest(world, 'usage').value ?? {};
  // A measure can be missing from the latest sample, which must not take its button away.
  const {series = {}} = latest(world, 'timeline').value ?? {};
  const choices = Object.keys(MEASURES).filter((one) => measures[one] || series[one]);
  const wanted = view.colouring.get(keyOf(world)) ?? preferred;
  const measure = choices.includes(wanted) ? wanted : 'state';
  const scale = measure !== 'state' && scaleOf(measure, measures[measure]);
  const hosts = cellsByHost(world, scale);
  const all = hosts.flatMap(({cells}) => cells).sort((one, other) => one.rank - other.rank);
  // The ranks of a service may have gaps.
  const lastRank = Math.max(world.size - 1, all.at(-1)?.rank ?? 0);
  const isLarge =
    hosts.length > MAX_HOSTS || hosts.some(({cells}) => cells.length > MAX_HOST_CELLS);
  const notable = hosts
    .map((host) => ({...host, worst: worst(host.cells)}))
    .filter((host) => host.worst.isCause || host.worst.state.urgency > 0 || host.worst.isOutlier)
    .sort((one, other) => compare(other.worst, one.worst));
  const hostRow = ({node, ranks, lost, cells}) =>
    row(
      world,
      place(node),
      ranksText(ranks) + (lost ? ' · host lost' : ''),
      cells,
      MAX_HOST_CELLS,
      scale,
      all.length <= FEW_RANKS,
    );
  return el(
    'section',
    {'data-key': 'ranks'},
    el('h3', {}, world.id ? 'Ranks at the end' : 'Ranks'),
    !world.id && pending(world),
    choices.length > 0 && colourings(world, ['state', ...choices], measure),
    el(
      'div',
      {
        'data-key': 'map',
        class: 'map',
        role: 'toolbar',
        tabindex: 0,
        'aria-label': `Ranks of ${world.name}. Arrow keys select a rank.`,
      },
      isLarge && row(world, 'All ranks', count(hosts.length, 'host'), all, MAX_WORLD_CELLS, scale),
      (isLarge ? notable.slice(0, MAX_HOSTS) : hosts).map(hostRow),
    ),
    notable.length > MAX_HOSTS &&
      el(
        'p',
        {},
        `And ${count(notable.length - MAX_HOSTS, 'more host needs', 'more hosts need')} attention.`,
      ),
    legend(all, scale),
    el(
      'form',
      {'data-key': 'rank', 'data-world': world.name, 'data-id': world.id},
      el(
        'label',
        {},
        'Rank ',
        el('input', {type: 'number', name: 'rank', min: 0, max: lastRank, required: true}),
      ),
      el('button', {}, 'Show'),
    ),
  );
}

function scaleOf(measure, values = []) {
  const {median, max} = statistics(values) ?? {median: 0, max: 0};
  return {...MEASURES[measure], values, median, max: Math.max(max, MEASURES[measure].floor)};
}

function cellsByHost(world, scale) {
  const outliers = new Set(world.outliers.flatMap(({ranks}) => numbers(ranks)));
  outliers.add(world.slowest?.rank);
  const causes = new Set(isFailing(world) ? world.problems.causes.map(({rank}) => rank) : []);
  return world.hosts
    .filter(({ranks}) => ranks)
    .map(({node, ranks, states, lost}) => ({
      node,
      lost,
      ranks,
      cells: numbers(ranks).map((rank, i) => {
        const value = scale ? (scale.values[rank] ?? null) : null;
        const deviation = value === null ? 0 : Math.abs(value - scale.median);
        const state = BY_SYMBOL[states[i]];
        const isCause = causes.has(rank);
        return {rank, state, value, deviation, isCause, isOutlier: outliers.has(rank)};
      }),
    }));
}

/** Orders ranks by how much they stand out. */
function compare(one, other) {
  return (
    one.isCause - other.isCause ||
    one.state.urgency - other.state.urgency ||
    one.isOutlier - other.isOutlier ||
    one.deviation - other.deviation
  );
}

function worst(cells) {
  return cells.reduce((one, other) => (compare(other, one) > 0 ? other : one));
}

/** Shows some ranks. If there are too many, a cell shows the one of a group that stands out. */
function row(world, name, detail, cells, maxCells, scale, hasText) {
  const size = Math.ceil(cells.length / maxCells);
  const groups = Array.from({length: Math.ceil(cells.length / size)}, (_, i) =>
    worst(cells.slice(i * size, (i + 1) * size)),
  );
  const grouping = size > 1 ? ` · each cell shows the most unusual of ${size} ranks` : '';
  return el(
    'div',
    {'data-key': name, class: 'host'},
    el('div', {}, name, el('small', {}, ' ' + detail + grouping)),
    el(
      'div',
      {class: hasText ? 'states large' : 'states'},
      groups.map((one) => cell(world, one, scale, hasText)),
    ),
  );
}

function cell(world, {rank, state, value, isCause, isOutlier}, scale, hasText) {
  const isShaded = value !== null && state.urgency === 0;
  const shade =
    isShaded && 'shade-' + Math.min(SHADES - 1, Math.floor((value / scale.max) * SHADES));
  const title = [
    `${world.name}[${rank}] ${state.word}`,
    scale && (value === null ? 'no sample' : `${scale.name} ${scale.format(value)}`),
    isCause && 'failed first',
    isOutlier && 'outlier',
  ]
    .filter((part) => part)
    .join(', ');
  const style = shade || (scale && state.urgency === 0 ? 'unsampled' : state.style);
  const text = isShaded ? hasText && scale.format(value) : state.symbol;
  return el(
    'a',
    {
      href: rankHref(world, rank),
      tabindex: -1,
      title,
      'aria-label': title,
      class: style + (isOutlier || isCause ? ' outlier' : ''),
    },
    hasText && el('b', {}, rank),
    text,
  );
}

function colourings(world, choices, chosen) {
  return el(
    'div',
    {
      'data-key': 'colourings',
      class: 'choices',
      role: 'group',
      'aria-label': 'Colour the ranks by',
    },
    choices.map((choice) =>
      el(
        'button',
        {
          type: 'button',
          'data-key': choice,
          'data-colour': keyOf(world),
          'aria-pressed': String(choice === chosen),
        },
        MEASURES[choice]?.name ?? 'State',
      ),
    ),
  );
}

function legend(cells, scale) {
  const states = new Set(cells.map(({state}) => state));
  const marks = [
    cells.some(({isCause}) => isCause) && 'failed first',
    cells.some(({isOutlier}) => isOutlier) && 'outlier',
  ].filter((mark) => mark);
  const shades = Array.from({length: SHADES}, (_, shade) => el('i', {class: 'shade-' + shade}));
  return el(
    'p',
    {class: 'legend'},
    scale &&
      el('span', {}, '0 ', shades, ` ${scale.format(scale.max)} `, el('small', {}, scale.unit)),
    Object.values(BY_SYMBOL)
      .filter((state) => states.has(state) && (!scale || state.urgency > 0))
      .map(({style, symbol, word}) => el('span', {}, el('i', {class: style}, symbol), ' ' + word)),
    marks.length > 0 && el('span', {}, el('i', {class: 'outlier'}), ' ' + marks.join(' or ')),
  );
}

function pending(world) {
  const waiting = world.pending.filter((ranks) => ranks.activity);
  return [
    waiting
      .slice(0, MAX_PENDING)
      .map(({first, last, activity}) =>
        el('p', {}, (first === last ? first : `${first} to ${last}`) + ': ' + activity),
      ),
    waiting.length > MAX_PENDING &&
      el(
        'p',
        {},
        `And ${count(waiting.length - MAX_PENDING, 'more group')} of ranks that have not started.`,
      ),
  ];
}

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

/** If the focused rank has moved to another cell, the focus follows it, or else stays in the map. */
export function keepFocus(change) {
  const focused = document.activeElement;
  const link = focused.getAttribute('href');
  const map = focused.closest('.map');
  change();
  const isSame = focused.isConnected && focused.getAttribute('href') === link;
  if (document.activeElement !== focused || !isSame) {
    const moved = link && map?.querySelector(`[href="${CSS.escape(link)}"]`);
    (isSame ? focused : moved || map)?.focus({preventScroll: true});
  }
}
