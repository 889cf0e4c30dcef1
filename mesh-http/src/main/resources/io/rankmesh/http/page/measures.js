const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

function bytes(value) {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), UNITS.length - 1);
  const scaled = value / 1024 ** power;
  return `${Number(scaled.toFixed(scaled < 100 ? 1 : 0))} ${UNITS[power]}`;
}

const rate = (value) => bytes(value) + '/s';
const percent = (value) => Math.round(value * 100) + '%';

const SIZE = {format: bytes, floor: 1024, isBytes: true};
const FRACTION = {format: percent, floor: 0.2};

/**
 * The measures of the API. Scales reach at least `floor`, so that noise near zero stays flat. Local
 * procs share the measures that are `isOfJvm`.
 */
export const MEASURES = {
  cpu: {...FRACTION, name: 'CPU', unit: 'of one core'},
  memory: {...SIZE, name: 'Memory', unit: 'resident', isOfJvm: true},
  heap: {...SIZE, name: 'Heap', unit: 'after GC', isOfJvm: true},
  gc: {...FRACTION, name: 'GC', unit: 'of the time', isOfJvm: true},
  traffic: {...SIZE, name: 'Traffic', unit: 'sent', format: rate, isOfJvm: true},
  wait: {...FRACTION, name: 'Wait', unit: 'of the time, in collectives', floor: 0.8},
};

/** Returns the median and the maximum of the ranks that have a value; null if none has. */
export function statistics(values = []) {
  const sorted = Float64Array.from(values.filter((value) => value !== null)).sort();
  const middle = (sorted.length - 1) / 2;
  const median = (sorted[Math.floor(middle)] + sorted[Math.ceil(middle)]) / 2;
  return sorted.length > 0 ? {median, max: sorted.at(-1)} : null;
}

/** Returns the note on values that local procs share, if there are any. */
export function sharedNote(usage) {
  return (
    usage?.shared && "Memory, heap, GC and traffic of ranks that share a JVM are those of the whole JVM."
  );
}
