import {axes, colour, label, pixels} from './charts.js';
import {el} from './elements.js';
import {ranksText, time} from './format.js';

/** The kinds of timeline entries, each with its lane, symbol and colour. */
export const KINDS = {
  WORLD: {lane: 'World', symbol: '●', tone: 'quiet'},
  START: {lane: 'Starts', symbol: '▲', tone: 'good'},
  FAILURE: {lane: 'Failures', symbol: '×', tone: 'bad'},
  RESTART: {lane: 'Restarts', symbol: '↻', tone: 'warn'},
  MOVE: {lane: 'Moves', symbol: '→', tone: 'link'},
  CHECKPOINT: {lane: 'Checkpoints', symbol: '◆', tone: 'link'},
  STRAGGLER: {lane: 'Waited for', symbol: '▬', tone: 'line-0'},
};
const LANE_HEIGHT = 20;
const LABEL_WIDTH = 70;

/** Returns an entry in one line. */
export function describe({kind, ranks, text}) {
  return kind === 'CHECKPOINT' ? text : `${ranks ? ranksText(ranks) : 'world'} ${text}`;
}

/** The plot of timeline entries, with a lane for each kind that has some. Times are numbers. */
export function lanes(entries) {
  const kinds = Object.keys(KINDS).filter((kind) => entries.some((entry) => entry.kind === kind));
  return {
    key: 'lanes',
    structure: kinds,
    name: 'Events over time. They are also listed under Events.',
    data: [[0], [null]],
    options: {
      height: kinds.length * LANE_HEIGHT + 30,
      range: () => [0, kinds.length],
      axes: axes(true, {
        splits: () => kinds.map((kind, lane) => kinds.length - lane - 0.5),
        values: () => kinds.map((kind) => KINDS[kind].lane),
      }),
      series: [{}, {}],
    },
    draw(plot) {
      const {min, max} = plot.scales.x;
      const visible = entries.filter(({from, to}) => to >= min && from <= max);
      kinds.forEach((kind, lane) =>
        drawLane(
          plot,
          plot.valToPos(kinds.length - lane - 0.5, 'y', true),
          visible.filter((entry) => entry.kind === kind),
        ),
      );
    },
    legend(cursor, [min, max]) {
      const slack = (max - min) / 100;
      const near = entries
        .filter(({from, to}) => cursor !== null && from - slack <= cursor && cursor <= to + slack)
        .sort((one, other) => (other.kind === 'FAILURE') - (one.kind === 'FAILURE'));
      const text =
        cursor === null
          ? 'Point at a chart for its values. Drag to zoom.'
          : [time(cursor), ...near.slice(0, 3).map(describe)].join(' · ');
      return [el('span', {class: 'readout'}, text)];
    },
  };
}

/** Draws a bar for each entry, and names the ranks where there is room. */
function drawLane(plot, y, entries) {
  const {ctx, scales} = plot;
  const x = (at) => plot.valToPos(Math.min(Math.max(at, scales.x.min), scales.x.max), 'x', true);
  for (const {from, to, kind} of entries) {
    ctx.fillStyle = colour(KINDS[kind].tone);
    ctx.fillRect(x(from) - pixels(2), y - pixels(8), x(to) - x(from) + pixels(4), pixels(16));
  }
  let free = 0;
  for (const {from, to, kind, ranks} of entries.filter((entry) => entry.ranks)) {
    const text = ranksText(ranks);
    const width = pixels(Math.max(LABEL_WIDTH, text.length * 8));
    const fitsAfter = x(to) + width < x(scales.x.max);
    const isInside = x(to) - x(from) > width;
    const beside = fitsAfter ? x(to) + pixels(6) : x(from) - pixels(6 + text.length * 7.5);
    const left = isInside ? x(from) + pixels(6) : beside;
    if (left >= free) {
      const inks = [colour(KINDS[kind].tone), colour('card')];
      label(plot, text, left, y, ...(isInside ? inks.reverse() : inks));
      free = left + width;
    }
  }
}
