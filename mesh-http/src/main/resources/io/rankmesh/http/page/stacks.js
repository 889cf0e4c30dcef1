import {command} from './commands.js';
import {pathOf} from './documents.js';
import {el} from './elements.js';
import {count, duration, time} from './format.js';
import {get} from './server.js';
import {scheduleRender, view} from './view.js';

const MAX_ACTIVITIES = 15;
const MAX_FRAMES = 5;

/** Offers to sample the stacks of a world or of one rank, and shows the result. */
export function stacksSection(world, rank) {
  const isRank = rank !== undefined;
  const path = pathOf(world, 'stacks', isRank ? {slice: rank} : {});
  const {message, report, at} = view.stacks.get(path) ?? {};
  return el(
    'section',
    {'data-key': 'stacks'},
    el('button', {type: 'button', 'data-stacks': path}, isRank ? 'Show stack' : 'Show stacks'),
    ' ',
    command(isRank ? world.commands.rankStacks : world.commands.stacks, {rank}),
    el(
      'div',
      {role: 'status'},
      message,
      report && stacksReport(report, at, isRank ? Infinity : MAX_FRAMES),
    ),
  );
}

export async function sampleStacks(path) {
  view.stacks.set(path, {message: 'Sampling stacks…'});
  scheduleRender();
  const result = await get(path).then(
    (report) => ({report, at: Date.now()}),
    (error) => ({message: error.message}),
  );
  view.stacks.set(path, result);
  scheduleRender();
}

/** Shows what the ranks of a world were doing at a time, the most suspicious first. */
function stacksReport({activities, asks, deadlock, notes}, at, maxFrames) {
  const more = activities.length - MAX_ACTIVITIES;
  return [
    el('p', {}, 'At ' + time(at) + ':'),
    deadlock.length > 0 &&
      el(
        'p',
        {},
        el('strong', {}, 'Deadlock: '),
        'each waits for the next: ' + [...deadlock, deadlock[0]].join(', '),
      ),
    el(
      'ul',
      {},
      activities
        .slice(0, MAX_ACTIVITIES)
        .map((group) =>
          el(
            'li',
            {},
            el('strong', {}, count(group.count, 'rank')),
            ` (${group.ranks}) ${describe(group)}`,
            group.frames?.length > 0 &&
              el('pre', {tabindex: 0}, group.frames.slice(0, maxFrames).join('\n')),
          ),
        ),
      asks
        .filter((ask) => ask.missing)
        .map((ask) =>
          el(
            'li',
            {},
            `${ask.message} to ${ask.actor}, ${duration(ask.ageMs)} ago, no reply from ${ask.missing}`,
          ),
        ),
    ),
    more > 0 && el('p', {}, 'And ' + count(more, 'other activity', 'other activities') + '.'),
    ...notes.map((note) => el('p', {}, note + '.')),
  ];
}

function details({taskDetails, count: ranks}) {
  const more = taskDetails.length < ranks ? ', ...' : '';
  return taskDetails.length > 0 ? ` (${taskDetails.join(', ')}${more})` : '';
}

function describe(group) {
  const {kind, actor, thread, state, message, pendingAsk, waitsFor, longestMs, maxMessages} = group;
  const {awaitsReplyFrom, holdsUp, task, cancelled, waitsIn, awaitsRanks, notEntered} = group;
  if (kind === 'PROGRAM') {
    return (
      `${group.command} ${group.activity}` +
      (holdsUp ? `, while ${holdsUp} wait` : '') +
      (group.lastLine && `, last output: ${group.lastLine}`)
    );
  }
  if (!state) {
    return group.activity + (notEntered ? ', has not entered ' + notEntered : '');
  }
  const isIdle = state === 'IDLE' || state === 'WORKING';
  return [
    `${actor ?? 'thread ' + thread}: ${state.toLowerCase()}` +
      (actor && !isIdle ? ' for ' + duration(longestMs) : ''),
    waitsIn && 'in ' + waitsIn,
    awaitsRanks && (/\D/.test(awaitsRanks) ? 'for ranks ' : 'for rank ') + awaitsRanks,
    !waitsIn && message && (isIdle ? 'last message ' : 'with ') + message,
    !waitsIn && task && 'with ' + task + details(group),
    cancelled && 'still running after it was cancelled',
    notEntered && 'has not entered ' + notEntered,
    pendingAsk && 'has not replied to ' + pendingAsk,
    waitsFor && 'waits for ' + waitsFor,
    awaitsReplyFrom && 'waits for a reply from ' + awaitsReplyFrom,
    !awaitsReplyFrom && holdsUp && 'holds up ' + holdsUp,
    maxMessages > 1 && count(maxMessages, 'message') + ' in its mailbox',
  ]
    .filter((part) => part)
    .join(', ');
}
