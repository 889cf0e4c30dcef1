export function count(number, singular, plural = singular + 's') {
  return number.toLocaleString('en') + ' ' + (number === 1 ? singular : plural);
}

/** Formats a duration in its two largest units, such as 2m 3s. */
export function duration(ms) {
  const s = Math.max(0, Math.floor(ms / 1000));
  if (s < 60) {
    return s + 's';
  }
  if (s < 3600) {
    return Math.floor(s / 60) + 'm ' + (s % 60) + 's';
  }
  const h = Math.floor(s / 3600);
  return h < 24
    ? h + 'h ' + (Math.floor(s / 60) % 60) + 'm'
    : Math.floor(h / 24) + 'd ' + (h % 24) + 'h';
}

/** Formats an age in its largest unit, such as 3 hours ago. */
export function ago(ms) {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 1) {
    return 'just now';
  }
  const hours = Math.floor(minutes / 60);
  const long = hours < 48 ? count(hours, 'hour') : count(Math.floor(hours / 24), 'day');
  return (hours < 1 ? count(minutes, 'minute') : long) + ' ago';
}

/** Formats a time in the user's time zone, with the day if it is not today. */
export function time(at, fractionalSecondDigits) {
  const date = new Date(at);
  const isToday = date.toDateString() === new Date().toDateString();
  return date.toLocaleString('en-GB', {
    ...(isToday ? {} : {day: 'numeric', month: 'short'}),
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
    fractionalSecondDigits,
  });
}

/** Returns the host and port of a node. */
export function place(node) {
  return node.replace(/^akka:\/\/[^@]*@/, '');
}

/** Names the ranks in a text such as 0-2, 7, and abbreviates a long one. */
export function ranksText(ranks) {
  const ranges = ranks.split(/, ?/);
  const shown = ranges.length > 4 ? [...ranges.slice(0, 3), '…'] : ranges;
  return (/\D/.test(ranks) ? 'ranks ' : 'rank ') + shown.join(', ');
}

/** Returns the numbers in a text such as 0-2, 7. */
export function numbers(ranks) {
  return ranks.split(',').flatMap((range) => {
    const [first, last = first] = range.split('-').map(Number);
    return Array.from({length: last - first + 1}, (_, i) => first + i);
  });
}
