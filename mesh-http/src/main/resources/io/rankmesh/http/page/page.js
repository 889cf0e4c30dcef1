import {command, copy} from './commands.js';
import {el, show} from './elements.js';
import {count, place, time} from './format.js';
import {keepFocus, moveInMap} from './map.js';
import {showRank} from './rank.js';
import {follow, get, pause, setToken} from './server.js';
import {isUp, isHealthy, worldSection} from './world.js';

const MIN_REFRESH_MS = 1000;
const MAX_REFRESH_MS = 5000; // slow ranks cause no events

const element = (id) => document.getElementById(id);
const worlds = element('worlds');

/** The sections that the user has expanded, and the sampled stacks of each world. */
const view = {expanded: new Map(), stacks: new Map()};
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
    say('connection', '');
    element('access').hidden = true;
    render();
    showRank();
  } catch (error) {
    const needsToken = error.status === 401;
    element('access').hidden = !needsToken;
    const why = needsToken ? error.message.split(';')[0] : error.message;
    const age = overview ? ` Last updated at ${time(overview.at)}.` : '';
    say('connection', why + '.' + age);
  }
}

/** Screen readers announce text whenever it is set, even if it is unchanged. */
function say(id, text) {
  if (element(id).textContent !== text) {
    element(id).textContent = text;
  }
}

function render() {
  const troubled = overview.worlds.filter((world) => !isHealthy(world));
  const healthy = overview.worlds.filter(isHealthy);
  say('summary', summary(troubled, healthy));
  document.title = (troubled.length > 0 ? `${troubled[0].name} ${troubled[0].status} – ` : '') + 'Rankmesh';
  const at = Date.parse(overview.at);
  keepFocus(() =>
    show(
      worlds,
      [...troubled, ...healthy].map((world) => worldSection(world, at, view)),
    ),
  );
  const {hosts} = overview;
  const idle = hosts.idle > 0 ? `, ${hosts.idle} idle` : '';
  const draining = hosts.draining > 0 ? `, ${hosts.draining} draining` : '';
  show(element('mesh'), [
    el('p', {}, `${count(hosts.count, 'host')}${idle}${draining} · ${time(overview.at)}`),
    command('mesh top'),
  ]);
}

function summary(troubled, healthy) {
  if (troubled.length === 0) {
    return healthy.length === 0
      ? 'There are no worlds.'
      : count(healthy.length, 'world is', 'worlds are') + ' healthy.';
  }
  const names = troubled
    .slice(0, 3)
    .map((world) => `${world.name} is ${world.status}${isUp(world) ? ' but has outliers' : ''}`);
  const more =
    troubled.length > 3 ? [count(troubled.length - 3, 'more world needs', 'more worlds need') + ' attention'] : [];
  const others =
    healthy.length > 0 ? [count(healthy.length, 'other world is', 'other worlds are') + ' healthy'] : [];
  return [...names, ...more, ...others].join('; ') + '.';
}

async function showStacks(world) {
  view.stacks.set(world, {message: 'Sampling stacks…'});
  render();
  const result = await get(`worlds/${world}/stacks`).then(
    (report) => ({report, at: Date.now()}),
    (error) => ({message: error.message}),
  );
  view.stacks.set(world, result);
  render();
}

document.addEventListener('click', ({target}) => {
  if (target.dataset.copy) {
    copy(target);
  } else if (target.dataset.stacks) {
    showStacks(target.dataset.stacks);
  }
});
worlds.addEventListener('keydown', moveInMap);
worlds.addEventListener('submit', (event) => {
  event.preventDefault();
  location.hash = `${event.target.dataset.world}[${event.target.rank.value}]`;
});
// The event does not bubble.
worlds.addEventListener(
  'toggle',
  ({target}) => {
    view.expanded.set(target.dataset.key, target.open);
    render();
  },
  true,
);
element('access').addEventListener('submit', (event) => {
  event.preventDefault();
  setToken(event.target.token.value);
  event.target.reset();
  wake();
});
addEventListener('hashchange', logIn);
addEventListener('hashchange', showRank);
document.addEventListener('visibilitychange', () => wake());

logIn();
refreshForever();
listenForever();
