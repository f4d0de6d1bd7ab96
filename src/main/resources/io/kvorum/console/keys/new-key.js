import { Card, VERBATIM } from '../ui/parts.js';
import { h, useLayoutEffect, useState } from '../ui/preact.js';
import { Editor } from './editor.js';
import { ABSENT } from './store.js';

/**
 * The form for a key that does not exist yet.
 * @param {{prefix: string, open: (key: string | null) => void}} props `open` gets the new key, or null when the user gave up
 */
export function NewKey({ prefix, open }) {
  const [name, setName] = useState(prefix);
  const [closed, setClosed] = useState(/** @type {{key: string | null} | null} */ (null));
  // The editor has to go first, or leaving the page would ask about its text.
  useLayoutEffect(() => { if (closed) open(closed.key); }, [closed]);
  const close = (/** @type {import('./store.js').Outcome | null} */ outcome) => setClosed({ key: outcome ? name : null });
  const onInput = (/** @type {Event} */ event) => setName(/** @type {HTMLInputElement} */ (event.currentTarget).value);
  return h(Card, { title: 'New key' },
    !closed && h(Editor, { name, current: ABSENT, mayReserve: true, refresh: () => {}, close },
      h('label', null, 'Name', h('input', { value: name, required: true, onInput, ...VERBATIM }))));
}
