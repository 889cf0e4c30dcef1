import {command} from './commands.js';
import {el} from './elements.js';
import {count, duration, place, time} from './format.js';
import {rankMap, STATES} from './map.js';
import {stacksReport} from './stacks.js';

export function isHealthy(world) {
  return isUp(world) && world.outliers.length === 0 && !world.slowest && !hasFailures(world);
}

/** Returns whether the world is working, even if some ranks are outliers. */
export function isUp({status}) {
  return ['LIVE', 'UPDATING', 'COMPLETED'].includes(status);
}

function hasFailures({ranks}) {
  return Boolean(ranks.LOST || ranks.UNREACHABLE || ranks.ACTOR_FAILED);
}

function rankLink(proc, text = proc) {
  return el('a', {href: '#' + proc}, text);
}

/**
 * Returns the elements of a world: whether it works, what failed first, whether it recovers, the
 * outliers, and what to do.
 *
 * @param at the time of the overview
 * @param view the expanded sections, and the sampled stacks
 */
export function worldSection(world, at, view) {
  const id = 'world-' + world.name;
  return el(
    'section',
    {
      'data-key': id,
      'aria-labelledby': id,
      class: `world ${isHealthy(world) ? 'healthy' : world.status.toLowerCase()}`,
    },
    el('h2', {id}, world.name),
    el('p', {class: 'status'}, el('strong', {}, world.status), status(world, at)),
    command('mesh world show ' + world.name),
    world.problems.causes.map((problem, index) =>
      isUp(world) && !hasFailures(world)
        ? el('p', {}, 'Recovered from: ', problemLink(problem), ' ' + problem.cause)
        : failure(problem, index === 0 ? 'First failure' : 'Another failure'),
    ),
    world.problems.omitted > 0 &&
      el('p', {}, 'And ' + count(world.problems.omitted, 'more failed rank') + '.'),
    ['UNHEALTHY', 'FAILED'].includes(world.status) && recovery(world, at),
    outlierList(world),
    rankMap(world, view),
    inspection(world, view),
    !isHealthy(world) && actions(world),
  );
}

function status(world, at) {
  const since = world.since ? ' for ' + duration(at - Date.parse(world.since)) : '';
  const states = Object.entries(STATES)
    .filter(([state]) => world.ranks[state])
    .map(
      ([state, [symbol, word]]) => `${symbol} ${world.ranks[state].toLocaleString('en')} ${word}`,
    )
    .reverse();
  const size = world.size ? ' of ' + count(world.size, 'rank') : '';
  return since + ' · ' + (states.join(', ') || 'no ranks') + size;
}

function problemLink({proc, actor}) {
  return rankLink(proc, actor ?? proc);
}

function failure(problem, heading) {
  const last = [problem, ...problem.followed].map((group) => Date.parse(group.last));
  const same = problem.count - 1;
  const more = problem.followed.reduce((sum, group) => sum + group.count, same);
  const seconds = (Math.max(...last) - Date.parse(problem.at)) / 1000;
  const within = seconds < 60 ? seconds.toFixed(1) + ' s' : duration(seconds * 1000);
  const where = [
    time(problem.at, 3),
    problem.point,
    problem.node && 'on ' + place(problem.node),
    problem.pid > 0 && 'process ' + problem.pid,
  ];
  const [what, ...why] = problem.cause.split(': ');
  return el(
    'section',
    {'data-key': 'failure-' + problem.proc + problem.at},
    el('h3', {}, heading),
    el('p', {class: 'cause'}, problemLink(problem), ' ' + what),
    el('p', {}, why.join(': ')),
    el('p', {class: 'where'}, where.filter((part) => part).join(' · ')),
    problem.output.length > 0 &&
      el('pre', {tabindex: 0, 'aria-label': 'Latest output'}, problem.output.join('\n')),
    command('mesh logs ' + problem.proc),
    more > 0 && el('p', {}, `Then ${count(more, 'more rank')} within ${within}:`),
    more > 0 &&
      el(
        'ul',
        {},
        same > 0 && el('li', {}, `${same} × same cause (ranks ${problem.ranks}, including the first)`),
        problem.followed.map((group) =>
          el('li', {}, `${group.count} × ${group.cause} (ranks ${group.ranks})`),
        ),
      ),
  );
}

function recovery(world, at) {
  const {restarts, withoutHost, keptUntil} = world.problems;
  const until = keptUntil && `at ${time(keptUntil)} (in ${duration(Date.parse(keptUntil) - at)})`;
  if (world.status === 'FAILED') {
    return el('p', {}, 'All ranks have exited. ', until && `The result will be removed ${until}.`);
  }
  return el(
    'p',
    {},
    restarts ? restartsUsed(world, restarts) : 'No rank has been restarted. ',
    withoutHost && `Waiting for a host: ranks ${withoutHost}. Start another host for them. `,
    until && `The world will be evicted ${until} unless it recovers.`,
  );
}

function restartsUsed({ranks}, {used, max, windowMs}) {
  const isRestarting = used < max || ranks.PENDING;
  return (
    `Lost ranks are ${isRestarting ? 'restarted' : 'no longer restarted'}` +
    ` (${used} of ${count(max, 'restart')} used in ${duration(windowMs)}). `
  );
}

function outlierList(world) {
  const {outliers, slowest} = world;
  if (outliers.length === 0 && !slowest) {
    return null;
  }
  return el(
    'section',
    {'data-key': 'outliers'},
    el('h3', {}, 'Outliers'),
    el(
      'ul',
      {},
      outliers.map(({ranks, text}) => el('li', {}, ranksLink(world, ranks), ' ' + text)),
      slowest &&
        el(
          'li',
          {},
          rankLink(`${world.name}[${slowest.rank}]`),
          ` was the last to reply to ${slowest.times} of ${count(slowest.asks, 'ask')}, after` +
            ` ${slowest.ms} ms (median of the others: ${slowest.othersMs} ms)`,
        ),
    ),
  );
}

function ranksLink(world, ranks) {
  const name = `${world.name}[${ranks}]`;
  return /^\d+$/.test(ranks) ? rankLink(name) : name;
}

function inspection(world, view) {
  const isOver = world.status === 'COMPLETED' || world.status === 'FAILED';
  const {message, report, at} = view.stacks.get(world.name) ?? {};
  const number = el('input', {
    type: 'number',
    name: 'rank',
    min: 0,
    max: world.size - 1,
    required: true,
  });
  return el(
    'section',
    {'data-key': 'inspection'},
    el(
      'form',
      {'data-world': world.name},
      !isOver &&
        el('button', {type: 'button', 'data-stacks': world.name}, 'Show stacks'),
      !isOver && command('mesh stacks ' + world.name),
      el('label', {}, 'Rank ', number),
      el('button', {}, 'Show'),
    ),
    el('div', {role: 'status'}, message, report && stacksReport(report, at)),
  );
}

/** Returns the rank to act on: that of the first failure, or else one that holds up others. */
function suspect(world) {
  const ranks = [...world.outliers.map((one) => one.ranks), world.slowest?.rank];
  const rank = ranks.find((one) => /^\d+$/.test(one));
  return isUp(world) && !hasFailures(world)
    ? rank !== undefined && {proc: `${world.name}[${rank}]`}
    : world.problems.causes[0];
}

function actions(world) {
  const first = suspect(world);
  const isOver = world.status === 'FAILED';
  const hasHost = world.hosts.some(({node}) => node === first?.node);
  const rows = [
    first && !isOver && ['Restart the rank', 'mesh rank restart ' + first.proc],
    first && !isOver && ['Move it to another host', 'mesh rank move ' + first.proc],
    hasHost && ['Drain its host', 'mesh host drain ' + place(first.node)],
    [isOver ? 'Remove the world' : 'Stop the world', 'mesh world stop ' + world.name],
  ];
  return el(
    'section',
    {'data-key': 'actions'},
    el('h3', {}, 'Actions'),
    el(
      'ul',
      {},
      rows.filter((row) => row).map(([what, text]) => el('li', {}, what + ' ', command(text))),
    ),
  );
}
