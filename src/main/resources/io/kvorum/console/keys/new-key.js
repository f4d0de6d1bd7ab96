import { Card, VERBATIM } from '../ui/parts.js';
import { h, useLayoutEffect, useState } from '../ui/preact.js';
import { Editor } from './editor.js';
import { ABSENT } from './store.js';

/**
 * The form for a key that does not exist yet.
 * @param {object} props
 * @param {string} props.prefix
 * @param {boolean | null} props.writable whether the token may write every key of the prefix; null until that is known
 * @param {(key: string | null) => void} props.open gets the new key, or null when the user gave up
 */
export function NewKey({ prefix, writable, open }) {
  const [name, setName] = useState(prefix);
  const [closed, setClosed] = useState(/** @type {{key: string | null} | null} */ (null));
  // The editor has to go first, or leaving the page would ask about its text.
  useLayoutEffect(() => { if (closed) open(closed.key); }, [closed]);
  const close = (/** @type {import('./store.js').Outcome | null} */ outcome) => setClosed({ key: outcome ? name : null });
  const onInput = (/** @type {Event} */ event) => setName(/** @type {HTMLInputElement} */ (event.currentTarget).value);
  return h(Card, { title: 'New key' },
    writable === false && h('p', { class: 'muted' }, 'This token may not write every key of this prefix. Enter a longer prefix, or open a key by its name.'),
    !closed && h(Editor, { name, withheld: !writable, current: ABSENT, mayReserve: true, refresh: () => {}, close },
      h('label', null, 'Name', h('input', { value: name, required: true, onInput, ...VERBATIM }))));
}
