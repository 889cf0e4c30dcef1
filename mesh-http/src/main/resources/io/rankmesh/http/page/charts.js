import {el} from './elements.js';
import {time} from './format.js';
import {MEASURES} from './measures.js';
import uPlot from './uplot.js';

/** The plots of a timeline have the same margins, so that their times line up. */
const AXIS_WIDTH = 84;
const FONT_SIZE = 12;
const LABEL_OVERHANG = 24;

/** The series of a rank is loaded separately, so it may be this many samples behind. */
const LAG = 4;

/** The lines of single ranks differ in more than colour. */
const DASHES = [[], [7, 3], [2, 3]];
export const MAX_LINES = DASHES.length;

export function colour(name) {
  return getComputedStyle(document.documentElement).getPropertyValue('--' + name);
}

/** Returns a length in the pixels of a canvas. */
export const pixels = (length) => length * devicePixelRatio;

const AXIS = {
  stroke: () => colour('quiet'),
  font: FONT_SIZE + 'px system-ui, sans-serif',
  grid: {stroke: () => colour('grid'), width: 1},
  ticks: {show: false},
};

const SECOND = 1000;
const TIME_STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800]
  .concat([1, 2, 3, 6, 12, 24, 48, 168, 720].map((hours) => hours * 3600))
  .map((seconds) => seconds * SECOND);

/** Returns the multiples of a step in local time. */
function roundTimes(min, max, step) {
  const zone = new Date(min).getTimezoneOffset() * 60 * SECOND;
  const first = Math.ceil((min - zone) / step) * step + zone;
  return Array.from({length: Math.floor((max - first) / step) + 1}, (_, i) => first + i * step);
}

function timeLabel(at, step) {
  const date = new Date(at);
  return step >= 60 * SECOND && date.getHours() + date.getMinutes() === 0
    ? date.toLocaleDateString('en-GB', {day: 'numeric', month: 'short'})
    : date.toLocaleTimeString('en-GB', {timeStyle: step < 60 * SECOND ? 'medium' : 'short'});
}

/** Returns the options of a uPlot's axes. */
export function axes(hasTimes, vertical) {
  return [
    {
      ...AXIS,
      space: 90,
      incrs: TIME_STEPS,
      splits: (plot, axis, min, max, step) =>
        roundTimes(min, max - (max - min) * (LABEL_OVERHANG / plot.width), step),
      size: hasTimes ? 24 : 8,
      values: (plot, times, axis, space, step) =>
        times.map((at) => (hasTimes ? timeLabel(at, step) : '')),
    },
    {...AXIS, size: AXIS_WIDTH, ...vertical},
  ];
}

/** Writes a text that stays readable on top of lines, and within the plot. */
export function label({ctx, bbox}, text, x, y, fill, ground = colour('card')) {
  ctx.save();
  ctx.font = `600 ${pixels(FONT_SIZE)}px system-ui, sans-serif`;
  ctx.textAlign = 'left';
  ctx.textBaseline = 'middle';
  const left = Math.min(x, bbox.left + bbox.width - ctx.measureText(text).width - pixels(2));
  ctx.setLineDash([]);
  ctx.lineJoin = 'round';
  ctx.lineWidth = pixels(3);
  ctx.strokeStyle = ground;
  ctx.strokeText(text, left, y);
  ctx.fillStyle = fill;
  ctx.fillText(text, left, y);
  ctx.restore();
}

/** Returns the table of some columns of a series, with a gap where samples are missing. */
function table(series, columns) {
  const {at = []} = series ?? {};
  const step = (i) => at[i] - at[i - 1] || 0;
  const rows = at.flatMap((now, i) => {
    const row = [now, ...columns.map((column) => series[column][i])];
    const isGap = at.length > 2 && step(i) > 4 * Math.max(step(i - 1), step(i + 1));
    return isGap ? [[now - step(i) / 2, ...columns.map(() => null)], row] : [row];
  });
  return ['at', ...columns].map((_, column) => rows.map((row) => row[column]));
}

/** Returns the index of the point that covers a time, or of the last one without a time. */
function indexAt({at}, cursor) {
  const index = cursor === null ? -1 : at.findIndex((end) => end >= cursor);
  return index < 0 ? at.length - 1 : index;
}

/**
 * The chart of one measure: the median and the range over all ranks, and a line for each of a few
 * ranks.
 *
 * @param lines the `rank` and the `series` by measure of each line
 */
export function chart(measure, all, lines, {isLast, isEvidence, failures, isShared}) {
  const {name, unit, format, floor, isBytes, isOfJvm} = MEASURES[measure];
  const isPerJvm = isShared && isOfJvm;
  const own = (isPerJvm ? [] : lines)
    .map(({rank, series}, style) => ({rank, style, series: series[measure]}))
    .filter(({series}) => series?.at.length > 0);
  const points = {show: (plot) => plot.data[0].length === 1, size: 6};
  const edge = {stroke: () => colour('range'), width: 1, points: {show: false}};
  return {
    key: measure,
    structure: [isLast, isEvidence, own.map(({style}) => style)],
    name: `${name} over time`,
    data: uPlot.join([
      table(all, ['max', 'min', 'median']),
      ...own.map(({series}) => table(series, ['median'])),
    ]),
    options: {
      height: (isEvidence ? 140 : 76) + (isLast ? 16 : 0),
      range: (plot, min, max) => [0, Math.max(floor, max ?? 0) * 1.2],
      axes: axes(isLast, {
        space: 22,
        incrs: isBytes ? Array.from({length: 50}, (_, power) => 2 ** power) : undefined,
        values: (plot, values) => values.map(format),
      }),
      series: [
        {},
        edge,
        edge,
        {stroke: () => colour('median'), width: 2, points},
        ...own.map(({style}) => ({
          stroke: () => colour('line-' + style),
          dash: DASHES[style].map(pixels),
          width: 2,
          points,
        })),
      ],
      bands: [{series: [1, 2], fill: () => colour('range')}],
    },
    draw(plot) {
      failures.forEach((at) => drawFailure(plot, at));
      drawRanks(plot, own);
    },
    legend(cursor) {
      const i = indexAt(all, cursor);
      const hasRanks = all.max[i] > all.min[i] && !isPerJvm;
      const end = (side) =>
        format(all[side][i]) + (hasRanks ? ` (rank ${all[side + 'Rank'][i]})` : '');
      return [
        el(
          'span',
          {class: 'title'},
          el('strong', {}, name),
          ' ',
          el('small', {}, isPerJvm ? unit + ', per JVM' : unit),
        ),
        own.map(({rank, style, series}) => {
          const hasEnded = series.at.at(-1) < all.at[Math.max(0, i - LAG)];
          const value = format(series.median[indexAt(series, all.at[i])]);
          return el(
            'span',
            {class: 'key line-' + style},
            `rank ${rank}: ${hasEnded ? 'last ' : ''}${value}`,
          );
        }),
        el('span', {class: 'key median'}, 'median ' + format(all.median[i])),
        el(
          'span',
          {class: 'key range', title: 'At ' + time(all.at[i])},
          `${end('min')} to ${end('max')}`,
        ),
      ].flat();
    },
  };
}

function drawFailure(plot, at) {
  const {ctx, bbox, scales} = plot;
  if (at >= scales.x.min && at <= scales.x.max) {
    ctx.fillStyle = colour('bad');
    ctx.fillRect(Math.round(plot.valToPos(at, 'x', true)), bbox.top, pixels(1), bbox.height);
  }
}

/** Labels each line above its end, or below the previous label. */
function drawRanks(plot, lines) {
  const ends = lines.map(({rank, style, series}) => {
    const i = indexAt(series, plot.scales.x.max);
    const x = plot.valToPos(series.at[i], 'x', true) - pixels(44);
    return {rank, style, x, y: plot.valToPos(series.median[i], 'y', true) - pixels(10)};
  });
  let free = pixels(7);
  for (const {rank, style, x, y} of ends.sort((one, other) => one.y - other.y)) {
    if (x >= plot.bbox.left) {
      label(plot, 'rank ' + rank, x, Math.max(y, free), colour('line-' + style));
      free = Math.max(y, free) + pixels(13);
    }
  }
}
