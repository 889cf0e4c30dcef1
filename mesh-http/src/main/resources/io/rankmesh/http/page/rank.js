import {command, restartWarning} from './commands.js';
import {latest} from './documents.js';
import {el, show} from './elements.js';
import {evidence} from './findings.js';
import {numbers, place} from './format.js';
import {MEASURES, statistics} from './measures.js';
import {stacksSection} from './stacks.js';
import {eventList, timeline} from './timeline.js';
import {inFull, isOver} from './world.js';

const LOG_LINES = 200;

const dialog = document.getElementById('rank');
const title = document.getElementById('rank-name');
const content = document.getElementById('rank-details');

/**
 * Shows the rank that the URL fragment names, such as #train[417], or #train[417]ID in a finished
 * world.
 *
 * @param worlds the existing worlds, then the finished ones, newest first
 */
export function showRank(worlds) {
  const [, name, number, id] = decodeURI(location.hash).match(/^#([\w-]+)\[(\d+)]([\w-]+)?$/) ?? [];
  if (!name) {
    dialog.close();
    return;
  }
  const rank = Number(number);
  const proc = `${name}[${rank}]`;
  const world = worlds.find((one) => one.name === name && (!id || one.id === id));
  if (!dialog.open) {
    content.replaceChildren();
    dialog.showModal();
  }
  show(title, [new Text(proc + (world?.id ? ' (finished)' : ''))]);
  const parts = world ? rankDetails(world, rank, proc) : el('p', {}, `There is no world ${name}.`);
  show(content, [el('div', {'data-key': location.hash}, parts)]);
}

function rankDetails(world, rank, proc) {
  const {value, error} = latest(world, 'ranks/' + rank);
  if (!value) {
    return el('p', {}, error ?? 'Loading…');
  }
  const outliers = (inFull(world).value ?? world).outliers.filter(({ranks}) =>
    numbers(ranks).includes(rank),
  );
  const own = latest(world, 'timeline', {slice: rank});
  const isRunning = !isOver(world) && value.health === 'ALIVE';
  const log = rankLog(world, rank);
  return [
    outliers.length > 0 &&
      el(
        'ul',
        {'data-key': 'outliers', class: 'outliers'},
        outliers.map(({text}) => el('li', {}, `${proc} ${text}`)),
      ),
    el(
      'div',
      {'data-key': 'facts', class: 'facts'},
      list(facts(value)),
      list(figures(world, rank)),
    ),
    isRunning && stacksSection(world, rank),
    !isRunning && log,
    timeline(world, [rank], evidence({outliers}), own),
    isRunning && log,
    eventList(world, own.value, '-' + rank),
    command(world.commands.restart, {rank}),
    isRunning && world.commands.restart && restartWarning(),
  ];
}

function list(rows) {
  const known = rows.filter(([, value]) => value);
  return (
    known.length > 0 &&
    el(
      'dl',
      {},
      known.map(([name, value]) => [el('dt', {}, name), el('dd', {}, value)]),
    )
  );
}

function facts({health, cause, node, pid, labels}) {
  return Object.entries({
    State: health,
    Cause: cause,
    Node: node && place(node),
    Process: pid,
    Labels: Object.entries(labels)
      .map((label) => label.join('='))
      .join(', '),
  });
}

function figures(world, rank) {
  const {measures = {}} = latest(world, 'usage').value ?? {};
  return Object.entries(MEASURES)
    .filter(([measure]) => Number.isFinite(measures[measure]?.[rank]))
    .map(([measure, {name, format}]) => [
      name,
      [
        format(measures[measure][rank]),
        el('small', {}, ` median of all ranks: ${format(statistics(measures[measure]).median)}`),
      ],
    ]);
}

function rankLog(world, rank) {
  const {value, error} = latest(world, `ranks/${rank}/log`, {lines: LOG_LINES});
  const text = value ? value.lines.map((line) => line.text).join('\n') : (error ?? 'Loading…');
  return el(
    'section',
    {'data-key': 'log'},
    el('h3', {}, 'Latest output'),
    el('pre', {tabindex: 0, class: 'log'}, text || (world.id ? 'No saved output.' : 'No output.')),
    !error && command(world.commands.rankLogs, {rank}),
  );
}

// The close event comes later, when a refresh may have opened the dialog again.
for (const type of ['cancel', 'submit', 'close']) {
  dialog.addEventListener(type, () => history.replaceState(null, '', location.pathname));
}
