// JSON in colour, to read and to edit.
import { VERBATIM } from '../ui/parts.js';
import { h } from '../ui/preact.js';
import { tokenized } from './json.js';

/** Each coloured token is an element, and too many of them make typing slow. */
const MOST_COLOURED = 30_000;

/**
 * @param {string} token
 * @param {string | undefined} next
 */
function kindOf(token, next) {
  if (token.startsWith('"')) return next === ':' ? 'name' : 'string';
  if (/^-?\d/.test(token)) return 'number';
  return ['true', 'false', 'null'].includes(token) ? 'literal' : null;
}

/** @param {{text: string}} props need not be valid JSON */
export function Highlighted({ text }) {
  const { tokens, gaps } = tokenized(text.slice(0, MOST_COLOURED));
  const pieces = tokens.flatMap((token, index) => {
    const kind = kindOf(token, tokens[index + 1]);
    return kind ? [gaps[index], h('span', { class: `json-${kind}` }, token)] : [gaps[index] + token];
  });
  return [...pieces, gaps.at(-1) + text.slice(MOST_COLOURED)];
}

/**
 * A text area cannot colour its text, so for JSON it is transparent and lies over a coloured copy. Undo, selection and screen readers
 * work as in any text area.
 * @param {{text: string, isJson: boolean, readOnly: boolean, onInput: (event: Event) => void, pasted: (text: string) => void}} props
 */
export function ValueField({ text, isJson, readOnly, onInput, pasted }) {
  const onPaste = (/** @type {ClipboardEvent} */ event) => pasted(event.clipboardData?.getData('text/plain') ?? '');
  const onDrop = (/** @type {DragEvent} */ event) => pasted(event.dataTransfer?.getData('text/plain') ?? '');
  const isColoured = isJson && text.length <= MOST_COLOURED;
  return h('div', null,
    h('label', { for: 'value' }, 'Value'),
    h('div', { class: isColoured ? 'highlighted' : '' },
      // Without the added line feed, the copy would lack an empty last line.
      isColoured && h('pre', { 'aria-hidden': true }, h(Highlighted, { text }), '\n'),
      h('textarea', { id: 'value', rows: 9, value: text, readOnly, onInput, onPaste, onDrop, ...VERBATIM })));
}
