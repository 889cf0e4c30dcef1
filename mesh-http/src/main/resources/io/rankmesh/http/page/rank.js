import {command} from './commands.js';
import {el, show} from './elements.js';
import {place} from './format.js';
import {get} from './server.js';

const LOG_LINES = 200;

const dialog = document.getElementById('rank');
const name = document.getElementById('rank-name');
const content = document.getElementById('rank-details');

/** The rank whose details are being loaded. A slow response does not delay the overview. */
let loading = '';

/** Shows the rank that the URL fragment names, such as #train[417]. */
export async function showRank() {
  const [, world, rank] = decodeURI(location.hash).match(/^#([\w-]+)\[(\d+)]$/) ?? [];
  if (!world) {
    dialog.close();
    return;
  }
  const proc = `${world}[${rank}]`;
  if (!dialog.open) {
    show(content, [el('p', {}, 'Loading…')]);
    dialog.showModal();
  }
  name.textContent = proc;
  if (loading === proc) {
    return;
  }
  loading = proc;
  const path = `worlds/${world}/ranks/${rank}`;
  const responses = await Promise.allSettled([get(path), get(`${path}/log?lines=${LOG_LINES}`)]);
  const [details, log] = responses.map(({value, reason}) => value ?? {error: reason.message});
  if (loading === proc) {
    loading = '';
    show(content, [...rankDetails(proc, details), ...rankLog(proc, log)]);
  }
}

function rankDetails(proc, {error, health, cause, node, pid, labels}) {
  if (error) {
    return [el('p', {}, error)];
  }
  const rows = {
    State: health,
    Cause: cause,
    Host: node && place(node),
    Process: pid,
    Labels: Object.entries(labels)
      .map((label) => label.join('='))
      .join(', '),
  };
  const known = Object.entries(rows).filter(([, value]) => value);
  return [
    el(
      'dl',
      {},
      known.flatMap(([name, value]) => [el('dt', {}, name), el('dd', {}, value)]),
    ),
    el('p', {}, command('mesh stacks ' + proc), ' ', command('mesh rank restart ' + proc)),
  ];
}

function rankLog(proc, {error, lines}) {
  const text = error ?? lines.map((line) => line.text).join('\n');
  return [
    el('h3', {}, 'Latest output'),
    el('p', {}, command('mesh logs ' + proc)),
    el('pre', {tabindex: 0}, text || 'No output.'),
  ];
}

dialog.addEventListener('close', () => history.replaceState(null, '', location.pathname));
