import {command, copy, rankHref} from './commands.js';
import {forgetUnused} from './documents.js';
import {el, show, showAll} from './elements.js';
import {isFailing, verdict} from './findings.js';
import {count, time} from './format.js';
import {keepFocus, moveInMap} from './map.js';
import {showRank} from './rank.js';
import {follow, get, pause, setToken} from './server.js';
import {sampleStacks} from './stacks.js';
import {keyOf, onRender, scheduleRender, view} from './view.js';
import {tone, worldSection} from './world.js';

const MIN_REFRESH_MS = 1000;
const MAX_REFRESH_MS = 5000; // slow ranks cause no events

/** A finished world that has failed is in the headline for this long. */
const RECENT_MS = 24 * 3_600_000;
const MAX_RECENT = 2;
const MAX_HEADLINES = 3;
const MAX_EXPANDED = 3;
const FEW_WORLDS = 10;

const element = (id) => document.getElementById(id);
const worlds = element('worlds');

let overview = null;

/** Starts the next refresh. */
let wake = () => {};

/** Takes the token from a login URL, and removes it from the address bar. */
function logIn() {
  const [, token] = location.hash.match(/^#token=(.+)/) ?? [];
  if (token) {
    history.replaceState(null, '', location.pathname);
    setToken(decodeURIComponent(token));
    wake();
  }
}

async function refreshForever() {
  for (;;) {
    await visible();
    const changed = new Promise((resolve) => {
      wake = resolve;
    });
    await refresh();
    await pause(MIN_REFRESH_MS);
    await Promise.race([changed, pause(MAX_REFRESH_MS - MIN_REFRESH_MS)]);
  }
}

async function listenForever() {
  for (;;) {
    await visible();
    const hidden = new AbortController();
    document.addEventListener('visibilitychange', () => hidden.abort(), {once: true});
    await follow(() => wake(), hidden.signal);
  }
}

/** Hidden pages cost the mesh nothing. Also, browsers open only six connections to a server. */
async function visible() {
  while (document.hidden) {
    await new Promise((resolve) => {
      document.addEventListener('visibilitychange', resolve, {once: true});
    });
  }
}

async function refresh() {
  try {
    overview = await get('overview');
    say('connection', overview.notes.join('; '));
    element('access').hidden = true;
    scheduleRender();
  } catch (error) {
    const needsToken = error.status === 401;
    element('access').hidden = !needsToken;
    const why = needsToken ? 'The token is missing or wrong' : error.message;
    const age = overview ? ` Last updated at ${time(overview.at)}.` : '';
    say('connection', why + '.' + age);
    if (!overview) {
      say('summary', '');
    }
  }
}

/** Screen readers announce text whenever it is set, even if it is unchanged. */
function say(id, text) {
  if (element(id).textContent !== text) {
    element(id).textContent = text;
  }
}

function render() {
  if (!overview) {
    return;
  }
  const at = Date.parse(overview.at);
  const {finished} = overview;
  const troubled = overview.worlds.filter((world) => !world.healthy);
  const healthy = overview.worlds.filter((world) => world.healthy);
  const failed = recentFailures(finished, at);
  const named = [...troubled.slice(0, MAX_HEADLINES), ...failed];
  const current = [...named, ...troubled.slice(MAX_HEADLINES), ...healthy];
  const expanded = Math.max(named.length, MAX_EXPANDED);
  const past = finished.filter((world) => !failed.includes(world));
  document.title = (named.length > 0 ? verdict(named[0], at).claim + ' – ' : '') + 'Rankmesh';
  keepFocus(() => {
    show(element('summary'), headline(named, troubled.length - MAX_HEADLINES, healthy.length, at));
    show(worlds, [
      worldList('current', null, current, at, expanded),
      worldList(
        'finished',
        past.length > 0 && 'Finished worlds',
        past,
        at,
        current.length > 0 ? 0 : 1,
      ),
    ]);
    showRank([...overview.worlds, ...finished]);
  });
  const {hosts} = overview;
  const idle = hosts.idle > 0 ? `, ${hosts.idle} idle` : '';
  const draining = hosts.draining > 0 ? `, ${hosts.draining} draining` : '';
  show(element('mesh'), [
    el('p', {}, `${count(hosts.count, 'host')}${idle}${draining} · ${time(overview.at)}`),
    command(overview.commands.top),
  ]);
  forgetUnused();
}

/** Returns the latest failures of finished worlds, one for each name. */
function recentFailures(finished, at) {
  return finished
    .filter((world) => isFailing(world) && at - Date.parse(world.finishedAt) < RECENT_MS)
    .filter((world, i, failed) => failed.findIndex(({name}) => name === world.name) === i)
    .slice(0, MAX_RECENT);
}

/** Describes the problems of the named worlds, and counts the other worlds. */
function headline(named, unnamed, healthy, at) {
  const lines = named.map((world) => {
    const {claim, cause} = verdict(world, at);
    return el(
      'p',
      {class: 'verdict ' + tone(world)},
      el('a', {href: '#' + keyOf(world), 'data-reveal': keyOf(world)}, claim),
      cause && el('span', {}, ' ' + cause),
    );
  });
  const noun = named.length > 0 ? 'other world' : 'world';
  const others = [
    unnamed > 0 && count(unnamed, 'more world needs', 'more worlds need') + ' attention.',
    healthy > 0 && count(healthy, noun + ' is', noun + 's are') + ' healthy.',
    overview.worlds.length === 0 && 'No world is running.',
  ].filter((part) => part);
  return [...lines, el('p', {class: named.length > 0 ? 'quiet' : 'verdict'}, others.join(' '))];
}

/** Lists worlds, of which the first are expanded. */
function worldList(key, title, some, at, expanded) {
  const isExpanded = view.expanded.get(key) ?? false;
  const shown = some.filter(
    (world, i) => isExpanded || i < FEW_WORLDS || view.expanded.get(keyOf(world)),
  );
  return el(
    'div',
    {'data-key': key, id: key},
    title && el('h2', {}, title),
    shown.map((world, i) => worldSection(world, at, i < expanded)),
    some.length > FEW_WORLDS && showAll(key, isExpanded, some.length),
  );
}

document.addEventListener('click', ({target}) => {
  const {copy: text, stacks, toggle, reveal, colour, key} = target.dataset;
  // A world that the user works with stays expanded when others become worse.
  const inUse = reveal ?? target.closest('.details')?.parentElement.id;
  if (inUse) {
    view.expanded.set(inUse, true);
  }
  if (text) {
    copy(target);
  } else if (stacks) {
    sampleStacks(stacks);
  } else if (toggle) {
    view.expanded.set(toggle, target.ariaExpanded !== 'true');
    render();
  } else if (colour) {
    view.colouring.set(colour, key);
    render();
  }
});
worlds.addEventListener('keydown', moveInMap);
worlds.addEventListener('submit', (event) => {
  event.preventDefault();
  const {world: name, id} = event.target.dataset;
  location.hash = rankHref({name, id}, event.target.rank.value);
});
element('access').addEventListener('submit', (event) => {
  event.preventDefault();
  setToken(event.target.token.value);
  event.target.reset();
  wake();
});
addEventListener('hashchange', logIn);
addEventListener('hashchange', render);
document.addEventListener('visibilitychange', () => wake());

onRender(render);
logIn();
refreshForever();
listenForever();
