import {command, rankLink} from './commands.js';
import {el} from './elements.js';
import {ago, count, duration, numbers, place, ranksText, time} from './format.js';

/** The headline for each kind of outlier. It has no numbers: screen readers announce each change. */
const CLAIMS = {
  STRAGGLER: 'keeps the other ranks waiting',
  MEMORY_GROWTH: 'may be leaking memory',
};
const OTHER_CLAIM = 'may be holding up the other ranks';
const MAX_CLAIMS = 2;
const MAX_EXITS = 8;

/** Returns whether the world has a failure from which it has not recovered. */
export function isFailing({status, ranks, problems}) {
  return (
    ['FAILED', 'EVICTED'].includes(status) ||
    (status === 'UNHEALTHY' && problems.causes.length > 0) ||
    (status !== 'STOPPED' && Boolean(ranks.LOST || ranks.UNREACHABLE || ranks.ACTOR_FAILED))
  );
}

/** A world that has recovered still needs attention for a while, as it may be in a crash loop. */
function showsFailures(world) {
  return isFailing(world) || world.recentFailures;
}

/** Returns the outliers of a world, including the rank that replies last. */
function outliers({outliers, slowest}) {
  const last = slowest && {
    ranks: String(slowest.rank),
    text:
      `was the last to reply to ${slowest.times} of ${count(slowest.asks, 'ask')}, after` +
      ` ${slowest.ms} ms (median of the others: ${slowest.othersMs} ms)`,
  };
  return last ? [...outliers, last] : outliers;
}

/** Returns the ranks to highlight: the first to fail, then the first rank of each outlier. */
export function suspects(world) {
  const [first] = world.problems.causes;
  const failed = first && !first.lostHost && showsFailures(world) ? [first.rank] : [];
  return [...new Set([...failed, ...outliers(world).map(({ranks}) => numbers(ranks)[0])])];
}

/** Returns the measures that show the outliers. */
export function evidence(world) {
  return [...new Set(world.outliers.map(({measure}) => measure).filter((measure) => measure))];
}

/** Returns what failed first, in one line; empty if that is not known. */
function cause(world) {
  const [first] = world.problems.causes;
  const subject = first && !first.lostHost ? (first.actor ?? first.proc) + ' ' : '';
  const outlier = subject && world.outliers.find(({ranks}) => numbers(ranks).includes(first.rank));
  const hint = outlier?.measure ? `; it ${outlier.text}` : '';
  const {causes = [], otherCauses = []} = world;
  const isOfRank = first && !(causes.length > 0 && causes.length === otherCauses.length);
  return isOfRank ? subject + first.cause + hint : (causes[0] ?? '');
}

/** Returns what is wrong with a world as a `claim`, and its `cause` if it is failing. */
export function verdict(world, at) {
  const {name, status, finishedAt, problems} = world;
  if (showsFailures(world)) {
    const when = finishedAt ?? problems.causes[0]?.at;
    const failed = `failed${when ? ' ' + ago(at - Date.parse(when)) : ''}`;
    const what = {FAILED: failed, EVICTED: failed + ' and was evicted'};
    return {
      claim: `${name} ${what[status] ?? 'is ' + world.headline}`,
      cause: cause(world),
    };
  }
  const sentences = outliers(world)
    .filter(({ranks}, i, all) => all.findIndex((other) => other.ranks === ranks) === i)
    .slice(0, MAX_CLAIMS)
    .map(({ranks, kind}) => `${sliceName(world, ranks)} ${CLAIMS[kind] ?? OTHER_CLAIM}`);
  return {
    claim:
      sentences.join('; ') ||
      `${name} is ${world.ranks.PENDING ? 'starting ranks' : world.headline}`,
  };
}

function sliceName({name}, ranks) {
  return `${name}[${ranksText(ranks).replace(/^ranks? /, '')}]`;
}

/** Returns what failed first, whether the world recovers, how ranks exited, and the outliers. */
export function findings(world, at) {
  const {causes, omitted, hostProblems} = world.problems;
  const isDown = ['UNHEALTHY', 'FAILED'].includes(world.status);
  return [
    (world.otherCauses ?? []).map((text) => el('p', {class: 'cause'}, text)),
    causes.map((problem, index) =>
      showsFailures(world)
        ? failure(world, problem, index === 0 ? 'First failure' : 'Another failure')
        : el('p', {}, 'Recovered from: ', subject(world, problem), problem.cause),
    ),
    omitted > 0 && el('p', {}, 'And ' + count(omitted, 'more failed rank') + '.'),
    !world.id && (isDown || hostProblems) && recovery(world, at),
    outlierList(world),
    world.id && ending(world),
  ];
}

/** The cause of a lost host is a whole sentence. Other causes follow the name of their rank. */
function subject(world, {rank, proc, actor, lostHost}) {
  return !lostHost && [rankLink(world, rank, actor ?? proc), ' '];
}

function failure(world, problem, heading) {
  const last = [problem, ...problem.followed].map((group) => Date.parse(group.last));
  const same = problem.lostHost ? 0 : problem.count - 1;
  const more = problem.followed.reduce((sum, group) => sum + group.count, same);
  const seconds = (Math.max(...last) - Date.parse(problem.at)) / 1000;
  const within = seconds < 60 ? seconds.toFixed(1) + ' s' : duration(seconds * 1000);
  const where = [
    time(problem.at, 3),
    ...(problem.lostHost
      ? []
      : [
          problem.point,
          problem.node && 'on ' + place(problem.node),
          problem.pid > 0 && 'process ' + problem.pid,
        ]),
  ];
  return el(
    'section',
    {'data-key': 'failure-' + problem.proc + problem.at, class: 'failure'},
    el('h3', {}, heading),
    el('p', {class: 'cause'}, subject(world, problem), problem.how),
    el('p', {}, [problem.error, problem.frame].filter((part) => part).join(' at ')),
    el('p', {class: 'where'}, where.filter((part) => part).join(' · ')),
    problem.output.length > 0 &&
      el('pre', {tabindex: 0, 'aria-label': 'Latest output'}, problem.output.join('\n')),
    !problem.lostHost && command(world.commands.rankLogs, {rank: problem.rank}),
    more > 0 && el('p', {}, `Then ${count(more, 'more rank')} within ${within}:`),
    more > 0 &&
      el(
        'ul',
        {},
        same > 0 &&
          el('li', {}, `${same} × same cause (${ranksText(problem.ranks)}, including the first)`),
        problem.followed.map((group) =>
          el('li', {}, `${group.count} × ${group.cause} (${ranksText(group.ranks)})`),
        ),
      ),
  );
}

function recovery(world, at) {
  const {restarts, withoutHost, hostProblems, keptUntil} = world.problems;
  const until = keptUntil && `at ${time(keptUntil)} (in ${duration(Date.parse(keptUntil) - at)})`;
  if (world.status === 'FAILED') {
    return el('p', {}, 'All ranks have exited. ', until && `The result will be removed ${until}.`);
  }
  return el(
    'p',
    {},
    isFailing(world) && (restarts ? restartsUsed(world, restarts) : 'No rank has been restarted. '),
    withoutHost && `Waiting for a host: ${ranksText(withoutHost)}. Start another host. `,
    hostProblems && `The ${hostProblems}. `,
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
  const item = ({ranks, text}) =>
    el('li', {}, rankLink(world, numbers(ranks)[0], sliceName(world, ranks)), ' ' + text);
  return (
    outliers(world).length > 0 &&
    el(
      'ul',
      {'data-key': 'outliers', class: 'outliers', 'aria-label': 'Outliers'},
      outliers(world).map(item),
    )
  );
}

function ending({exits, createdAt, finishedAt}) {
  const rows = [
    ['Ran', `${time(createdAt)} to ${time(finishedAt)}`],
    ...exits
      .slice(0, MAX_EXITS)
      .map(({ranks, text}) => [ranksText(ranks).replace('r', 'R'), text]),
  ];
  return el(
    'section',
    {'data-key': 'ending'},
    el(
      'dl',
      {class: 'exits'},
      rows.map(([name, text]) => [el('dt', {}, name), el('dd', {}, text)]),
    ),
    exits.length > MAX_EXITS &&
      el('p', {}, `And ${count(exits.length - MAX_EXITS, 'more kind')} of exit.`),
  );
}
