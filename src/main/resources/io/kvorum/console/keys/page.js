import { usePolled } from '../ui/live.js';
import { AddressField, Card, VERBATIM, fieldOf } from '../ui/parts.js';
import { h } from '../ui/preact.js';
import { href } from '../ui/route.js';
import { KeyView } from './key.js';
import { Locks } from './locks.js';
import { NewKey } from './new-key.js';
import { mayWriteBelow } from './store.js';
import { Tree } from './tree.js';

const DELIMITERS = ['/', ':', '.', ''];

/** @param {{query: URLSearchParams}} props */
export function KeysPage({ query }) {
  const prefix = query.get('prefix') ?? '';
  const delimiter = query.get('delimiter') ?? '/';
  const selected = query.get('key') ?? '';
  // No key is empty, so `key=` is free to stand for one that has no name yet.
  const isNew = query.get('key') === '';
  const link = (/** @type {Record<string, string>} */ change) => href('keys', { ...Object.fromEntries(query), ...change });
  const { data: rights } = usePolled(async (signal) => ({ prefix, writable: await mayWriteBelow(prefix, signal) }), null, [prefix]);
  const writable = rights?.prefix === prefix ? rights.writable : null;

  /** @param {string} field */
  const goBy = (field) => (/** @type {Event} */ event) => {
    event.preventDefault();
    location.hash = link({ [field]: fieldOf(event, field) });
  };
  /** @param {Event} event */
  function chooseDelimiter(event) {
    location.hash = link({ delimiter: /** @type {HTMLSelectElement} */ (event.currentTarget).value });
  }

  /** @param {string | null} key */
  function open(key) {
    location.hash = key === null ? href('keys', { prefix, delimiter }) : link({ key });
  }

  return [
    h('div', { class: 'card-head' }, h('h1', null, 'Keys'), writable && h('button', { class: 'primary', onClick: () => open('') }, 'New key')),
    h('div', { class: 'columns tree-first' },
      h('form', { class: 'row', onSubmit: goBy('prefix') },
        h('label', { class: 'grow' }, 'Prefix', h(AddressField, { id: 'prefix', text: prefix, placeholder: 'all keys' })),
        h('label', null, 'Directories by',
          h('select', { value: delimiter, onChange: chooseDelimiter },
            [...new Set([...DELIMITERS, delimiter])].map((choice) => h('option', { value: choice }, choice || 'none')))),
        h('button', null, 'List')),
      h('form', { class: 'row', onSubmit: goBy('key') },
        h('label', { class: 'grow' }, 'Key to open or create', h('input', { id: 'key', required: true, ...VERBATIM })),
        h('button', null, 'Open'))),
    h('div', { class: 'columns tree-first', onKeyDown: backToTree },
      h('div', { class: 'stack beside' }, h(Tree, { key: `${delimiter} ${prefix}`, prefix, delimiter, selected, link }), h(Locks, { link })),
      isNew && h(NewKey, { prefix, writable, open }),
      selected && h(KeyView, { key: selected, name: selected }),
      !isNew && !selected && h(Card, { title: 'No key is open' },
        h('p', { class: 'muted' }, 'Choose a key to see its value. The arrow keys move in the tree, Enter opens a key, and Escape leads back.'))),
  ];
}

/** @param {KeyboardEvent} event */
function backToTree(event) {
  if (event.key === 'Escape') /** @type {HTMLElement | null} */ (document.querySelector('.tree [aria-current=true]'))?.focus();
}
