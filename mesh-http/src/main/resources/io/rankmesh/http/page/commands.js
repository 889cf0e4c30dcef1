import {el} from './elements.js';

let copied = '';

/** Shows the command that corresponds to a part of the page. A click copies it. */
export function command(text) {
  const style = text === copied ? 'command copied' : 'command';
  return el('button', {type: 'button', class: style, 'data-copy': text, title: 'Copy'}, text);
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
