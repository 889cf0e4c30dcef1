import {el} from './elements.js';

let copied = '';

/** Returns the URL fragment that opens the dialog of a rank. */
export function rankHref({name, id}, rank) {
  return `#${name}[${rank}]${id ?? ''}`;
}

export function rankLink(world, rank, text) {
  return el('a', {href: rankHref(world, rank)}, text);
}

/**
 * Shows a command that the server suggests, if there is one. A click copies it.
 *
 * @param values replace the placeholders, such as {rank}
 */
export function command(template, values = {}) {
  if (!template) {
    return null;
  }
  const text = template.replace(/{(\w+)}/g, (placeholder, name) => values[name] ?? placeholder);
  const style = text === copied ? 'command copied' : 'command';
  return el('button', {type: 'button', class: style, 'data-copy': text, title: 'Copy'}, text);
}

/** Returns the warning that accompanies a command to restart or move a running rank. */
export function restartWarning() {
  const text = 'A restarted or moved rank loses its state. A job without checkpoints then fails.';
  return el('p', {class: 'restart-warning'}, el('small', {}, text));
}

export async function copy(button) {
  const text = button.dataset.copy;
  try {
    await navigator.clipboard.writeText(text);
    copied = text;
    button.classList.add('copied');
  } catch {
    // Without TLS, browsers offer the clipboard only to pages on localhost.
    getSelection().selectAllChildren(button);
  }
}
