import {command, restartWarning} from './commands.js';
import {latest} from './documents.js';
import {el} from './elements.js';
import {evidence, findings, isFailing, suspects, verdict} from './findings.js';
import {ago, count, duration, place} from './format.js';
import {rankMap, STATES} from './map.js';
import {MEASURES} from './measures.js';
import {stacksSection} from './stacks.js';
import {eventList, timeline} from './timeline.js';
import {keyOf, view} from './view.js';

/** Returns whether no rank of the world runs any more. */
export function isOver({id, status}) {
  return Boolean(id) || status === 'COMPLETED' || status === 'FAILED';
}

/** Returns the class that colours a world. */
export function tone(world) {
  if (isFailing(world)) {
    return 'failing';
  }
  return world.id ? 'finished' : world.healthy ? 'healthy' : 'troubled';
}

/**
 * Returns the elements of a world: one line, and if it is expanded, what is wrong, the evidence and
 * what to do. Only expanded worlds load more than the overview.
 *
 * @param at the time of the overview
 * @param isOpen whether it is expanded unless the user has chosen
 */
export function worldSection(world, at, isOpen) {
  const key = keyOf(world);
  const isExpanded = view.expanded.get(key) ?? isOpen;
  const toggle = {type: 'button', 'data-toggle': key, 'aria-expanded': String(isExpanded)};
  const {claim, cause} = (isFailing(world) || tone(world) === 'troubled') && verdict(world, at);
  const hint = cause || claim;
  return el(
    'article',
    {'data-key': key, id: key, 'aria-label': world.name, class: `world ${tone(world)}`},
    el(
      'div',
      {'data-key': 'head', class: 'head'},
      el('h2', {}, el('button', toggle, world.name)),
      el('p', {class: 'status'}, el('strong', {}, world.status), status(world, at)),
      isExpanded ? command(world.commands.show) : hint && el('p', {class: 'hint'}, hint),
    ),
    isExpanded && details(world, at),
  );
}

function status(world, at) {
  if (world.id) {
    const finishedAt = Date.parse(world.finishedAt);
    const size = world.size ? ' · ' + count(world.size, 'rank') : '';
    return ` ${ago(at - finishedAt)}, after ${duration(finishedAt - Date.parse(world.createdAt))}${size}`;
  }
  const since = world.since ? ' for ' + duration(at - Date.parse(world.since)) : '';
  const states = Object.entries(STATES)
    .filter(([state]) => world.ranks[state])
    .map(([state, {word}]) => `${world.ranks[state].toLocaleString('en')} ${word}`)
    .reverse();
  const size = world.size ? ' of ' + count(world.size, 'rank') : '';
  const {cpu, memory} = (!isOver(world) && world.usage) || {};
  return [
    since,
    (states.join(', ') || 'no ranks') + size,
    ...(cpu ? [cpu.total.toFixed(1) + ' cores'] : []),
    ...(memory ? [MEASURES.memory.format(memory.total)] : []),
  ].join(' · ');
}

/** Returns the document of a world with all details. The overview only summarizes finished worlds. */
export function inFull(world) {
  return world.id ? latest(world, 'overview') : {value: world};
}

function details(listed, at) {
  const {value: world, error} = inFull(listed);
  if (!world) {
    return el('p', {class: 'quiet'}, error ?? 'Loading…');
  }
  return el(
    'div',
    {'data-key': 'details', class: 'details'},
    el(
      'div',
      {'data-key': 'findings', class: 'findings'},
      findings(world, at),
      !isOver(world) && stacksSection(world),
    ),
    timeline(world, suspects(world), evidence(world)),
    el(
      'div',
      {'data-key': 'side', class: 'side'},
      rankMap(world, isFailing(world) ? 'state' : evidence(world)[0]),
      eventList(world, latest(world, 'timeline').value),
      !world.id && !world.healthy && actions(world),
    ),
  );
}

function actions(world) {
  const {restart, move, drain, stop} = world.commands;
  const [rank] = suspects(world);
  const node = isFailing(world) && world.problems.causes[0]?.node;
  const canDrain = world.hosts.some((host) => host.node === node && !host.lost);
  const rows = [
    ['Restart the rank', rank !== undefined && command(restart, {rank})],
    ['Move the rank', rank !== undefined && command(move, {rank})],
    ['Drain its host', canDrain && command(drain, {host: place(node)})],
    [isOver(world) ? 'Remove the world' : 'Stop the world', command(stop)],
  ];
  return el(
    'section',
    {'data-key': 'actions'},
    el('h3', {}, 'Actions'),
    el(
      'ul',
      {class: 'actions'},
      rows.filter(([, button]) => button).map(([what, button]) => el('li', {}, what + ' ', button)),
    ),
    restart && rank !== undefined && !isFailing(world) && restartWarning(),
  );
}
