import {chart, MAX_LINES} from './charts.js';
import {latest} from './documents.js';
import {el, show, showAll} from './elements.js';
import {count, time} from './format.js';
import {describe, KINDS, lanes} from './lanes.js';
import {MEASURES, sharedNote} from './measures.js';
import uPlot from './uplot.js';
import {keyOf, view} from './view.js';

const FEW_ENTRIES = 8;
const MAX_FAILURE_LINES = 10;
const MIN_SPAN_MS = 5000;

/**
 * Shows the events of a world above the charts of its usage.
 *
 * @param ranks the ranks that get lines of their own
 * @param evidence the measures that come first, in larger charts
 * @param events the document whose entries are shown
 */
export function timeline(world, ranks, evidence, events = latest(world, 'timeline')) {
  const {value, error} = latest(world, 'timeline');
  const note = sharedNote(latest(world, 'usage').value);
  const lines = ranks
    .slice(0, MAX_LINES)
    .map((rank) => ({rank, series: latest(world, 'timeline', {slice: rank}).value?.series ?? {}}));
  const plots = el('time-plots', {'data-key': 'plots'});
  plots.content =
    value && content(value.series, events.value?.entries ?? [], lines, evidence, note);
  return el(
    'section',
    {'data-key': 'timeline', class: 'timeline'},
    el('h3', {}, 'Timeline'),
    (error || !value) && el('p', {class: 'quiet'}, error ?? 'Loading…'),
    value && plots,
    value &&
      Object.keys(value.series).length === 0 &&
      el('p', {class: 'quiet'}, 'No samples of CPU or memory.'),
    note && el('p', {class: 'quiet'}, note),
  );
}

function content(series, isoEntries, lines, evidence, isShared) {
  const entries = isoEntries.map((entry) => ({
    ...entry,
    from: Date.parse(entry.from),
    to: Date.parse(entry.to),
  }));
  const failures = entries
    .filter(({kind}) => kind === 'FAILURE')
    .slice(-MAX_FAILURE_LINES)
    .map(({from}) => from);
  const measures = [...new Set([...evidence, ...Object.keys(MEASURES)])].filter(
    (measure) => series[measure]?.at.length > 0,
  );
  const charts = measures.map((measure) =>
    chart(measure, series[measure], lines, {
      isLast: measure === measures.at(-1),
      isEvidence: evidence.includes(measure),
      failures,
      isShared,
    }),
  );
  const samples = measures.flatMap((measure) => [series[measure].at[0], series[measure].at.at(-1)]);
  return {
    span: span(samples, entries),
    figures: entries.length > 0 ? [lanes(entries), ...charts] : charts,
  };
}

/** Returns the period to show. A world may be removed long after its ranks have exited. */
function span(samples, entries) {
  const ends = (some) => some.map(({to}) => to);
  const first = Math.min(...samples, ...entries.map(({from}) => from));
  const active = Math.max(first, ...samples, ...ends(entries.filter(({kind}) => kind !== 'WORLD')));
  const soon = ends(entries).filter((at) => at - active <= (active - first) / 2);
  const last = Math.max(first + MIN_SPAN_MS, active, ...soon);
  const margin = (last - first) / 100;
  return [first - margin, last + margin];
}

/** Lists the entries of a timeline: the latest, or all on request. */
export function eventList(world, {entries, omitted} = {entries: []}, scope = '') {
  const key = `events${scope}-${keyOf(world)}`;
  const isExpanded = view.expanded.get(key) ?? false;
  // Checkpoints are frequent, and must not displace the rest.
  const checkpoint = entries.findLast(({kind}) => kind === 'CHECKPOINT');
  const few = entries
    .filter((entry) => entry.kind !== 'CHECKPOINT' || entry === checkpoint)
    .slice(-FEW_ENTRIES);
  const shown = isExpanded ? entries : few;
  const row = (entry) => {
    const {symbol, tone} = KINDS[entry.kind];
    const ms = Date.parse(entry.to) - Date.parse(entry.from);
    return el(
      'li',
      {},
      el('time', {}, time(entry.from)),
      el('span', {class: tone, 'aria-hidden': 'true'}, symbol),
      el('span', {}, describe(entry), ms >= 2000 && el('small', {}, ` (until ${time(entry.to)})`)),
    );
  };
  return (
    entries.length > 0 &&
    el(
      'section',
      {'data-key': 'events'},
      el('h3', {}, 'Events'),
      el('ol', {class: 'events', tabindex: 0, 'aria-label': 'Events'}, shown.map(row)),
      omitted > 0 &&
        el('p', {class: 'quiet'}, count(omitted, 'event was', 'events were') + ' discarded.'),
      entries.length > few.length && showAll(key, isExpanded, entries.length),
    )
  );
}

/**
 * Plots with one time axis, cursor and zoom, which survive changes of the `content`. Each of its
 * figures has a `key`, a `name`, uPlot's `data` and `options`, a `structure` that changes when the
 * options do, and functions to `draw` on top and to return the `legend` for a time.
 */
class TimePlots extends HTMLElement {
  static #instances = 0;

  #content;
  #zoom = null;
  #cursor = null;
  #plots = new Map();
  #sync = 'plots-' + TimePlots.#instances++;
  #width = 0;
  #resizes = new ResizeObserver(([{contentRect}]) => {
    if (Math.floor(contentRect.width) !== this.#width) {
      this.#width = Math.floor(contentRect.width);
      requestAnimationFrame(this.#update);
    }
  });
  #scheme = matchMedia('(prefers-color-scheme: dark)');
  #reset = el('button', {type: 'button', class: 'reset', hidden: true}, 'Reset zoom');

  get content() {
    return this.#content;
  }

  set content(content) {
    this.#content = content;
    this.#update();
  }

  connectedCallback() {
    this.#reset.onclick = this.ondblclick = () => this.#zoomTo(null);
    this.replaceChildren(this.#reset);
    this.#width = this.clientWidth;
    this.#resizes.observe(this);
    this.#scheme.addEventListener('change', this.#update);
    this.#update();
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
    this.#scheme.removeEventListener('change', this.#update);
    this.#clear();
  }

  get #span() {
    return this.#zoom ?? this.#content.span;
  }

  #clear() {
    for (const {plot, box} of this.#plots.values()) {
      plot.destroy();
      box.remove();
    }
    this.#plots.clear();
  }

  #update = () => {
    if (!this.isConnected || this.#width === 0) {
      return;
    }
    const {figures} = this.#content;
    const structure = (some) => JSON.stringify(some.map((one) => [one.key, one.structure]));
    if (structure(figures) !== structure([...this.#plots.values()].map(({figure}) => figure))) {
      this.#clear();
    }
    for (const figure of figures) {
      const shown = this.#plots.get(figure.key) ?? this.#add(figure);
      shown.figure = figure;
      if (shown.plot.width !== this.#width) {
        shown.plot.setSize({width: this.#width, height: figure.options.height});
      }
      shown.plot.setData(figure.data);
    }
    this.#reset.hidden = !this.#zoom;
    this.#showLegends();
  };

  #add(figure) {
    const legend = el('figcaption', {});
    const canvas = el('div', {role: 'img', 'aria-label': figure.name});
    const box = this.appendChild(el('figure', {'data-figure': figure.key}, legend, canvas));
    const shown = {figure, legend, box};
    const {range, ...options} = figure.options;
    shown.plot = new uPlot(
      {
        ...options,
        width: this.#width,
        ms: 1,
        padding: [6, 12, 0, 0],
        legend: {show: false},
        scales: {x: {range: () => this.#span}, y: {range}},
        cursor: {
          y: false,
          points: {show: false},
          drag: {setScale: false, dist: 5},
          sync: {key: this.#sync},
        },
        hooks: {
          draw: [(plot) => shown.figure.draw(plot)],
          setCursor: [(plot) => this.#onCursor(plot)],
          setSelect: [(plot) => this.#onSelect(plot)],
        },
      },
      figure.data,
      canvas,
    );
    this.#plots.set(figure.key, shown);
    return shown;
  }

  #onCursor(plot) {
    const cursor = plot.cursor.left < 0 ? null : Math.round(plot.posToVal(plot.cursor.left, 'x'));
    if (cursor !== this.#cursor) {
      this.#cursor = cursor;
      this.#showLegends();
    }
  }

  /** The other plots report the same selection, so the zoom waits until all have. */
  #onSelect(plot) {
    const {left, width} = plot.select;
    if (width > 0) {
      const [from, to] = [left, left + width].map((x) => plot.posToVal(x, 'x'));
      requestAnimationFrame(() => this.#zoomTo([from, Math.max(to, from + MIN_SPAN_MS)]));
    }
  }

  #zoomTo(span) {
    this.#zoom = span;
    this.#plots.forEach(({plot}) => plot.setSelect({left: 0, width: 0}, false));
    this.#update();
  }

  #showLegends() {
    this.#plots.forEach(({figure, legend}) =>
      show(legend, figure.legend(this.#cursor, this.#span)),
    );
  }
}
customElements.define('time-plots', TimePlots);
