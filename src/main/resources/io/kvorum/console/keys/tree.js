// The keys as a tree. Each open directory is one page of a list with a delimiter, whose cost does not grow with the keys below it.
// One watch says when to list again. A watch makes the node hold all keys of its prefix, at the expense of the applications' watches.
// So the tree follows only a prefix of few keys, and polls the directories outside it.
import { Problem, getJson, request } from '../node/request.js';
import { bytes } from '../ui/format.js';
import { usePolled, useWatch } from '../ui/live.js';
import { Badge, Card, Command, Countdown, Failure, KeyName, Loading } from '../ui/parts.js';
import { h, useEffect, useMemo, useRef, useState } from '../ui/preact.js';

const PAGE = 100;
const MOST_WATCHED = 2000;
const WITHOUT_WATCH_MS = 3000;

/** @typedef {import('../node/types.js').ListPage} ListPage */

/**
 * What all directories of a tree share.
 * @typedef {object} Shared
 * @property {string} delimiter
 * @property {string} selected key
 * @property {(change: Record<string, string>) => string} link
 * @property {string | null} livePrefix below which every change is heard
 * @property {Set<(key: string) => void>} listeners
 * @property {(path: string[]) => void} opened
 */

/**
 * The widest of these prefixes that has few keys, all of which the token may read.
 * @param {string[]} path of directories, from the root down
 * @param {AbortSignal} signal
 */
async function watchable(path, signal) {
  for (const prefix of path) {
    try {
      const { json, headers } = await request({ path: 'kv', query: { prefix, limit: String(MOST_WATCHED) } }, { signal });
      if (json.next === undefined && !headers.has('X-Kvorum-Partial')) return { path: 'kv', query: { prefix } };
    } catch (problem) {
      if (!(problem instanceof Problem && problem.code === 'forbidden')) throw problem;
    }
  }
  return null;
}

/** @param {{prefix: string} & Pick<Shared, 'delimiter' | 'selected' | 'link'>} props */
export function Tree({ prefix, ...view }) {
  const [lastOpened, opened] = useState([prefix]);
  const { data: target } = usePolled((signal) => watchable(lastOpened, signal), null, [lastOpened]);
  const listeners = useMemo(() => /** @type {Shared['listeners']} */ (new Set()), []);
  const live = useWatch(target, (key) => listeners.forEach((listener) => listener(key)));
  const livePrefix = live && target ? target.query.prefix : null;
  const polled = `every ${WITHOUT_WATCH_MS / 1000} s`;
  const aside = livePrefix === null
    ? h(Badge, { tone: 'plain' }, `listed ${polled}`)
    : h(Badge, { tone: 'good' }, 'live', livePrefix !== prefix && [' in ', h(KeyName, { text: livePrefix }), `, else ${polled}`]);
  return h(Card, { title: prefix ? h(KeyName, { text: prefix }) : 'All keys', aside },
    h('div', { class: 'tree', onKeyDown: moveByArrows }, h(Directory, { path: [prefix], shared: { ...view, livePrefix, listeners, opened } })));
}

/** @param {KeyboardEvent} event */
function moveByArrows(event) {
  const rows = [.../** @type {HTMLElement} */ (event.currentTarget).querySelectorAll('a, button')].map((row) => /** @type {HTMLElement} */ (row));
  const index = rows.findIndex((row) => row === event.target);
  const expanded = rows[index]?.getAttribute('aria-expanded');
  const next = { ArrowDown: rows[index + 1], ArrowUp: rows[index - 1], Home: rows[0], End: rows.at(-1) }[event.key];
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  if (next) {
    event.preventDefault();
    next.focus();
  } else if ((event.key === 'ArrowRight' && expanded === 'false') || (event.key === 'ArrowLeft' && expanded === 'true')) {
    rows[index].click();
  }
}

/**
 * @param {{path: string[], shared: Shared}} props the last of the path is this directory
 * @returns {import('../ui/preact.js').Children}
 */
function Directory({ path, shared }) {
  const prefix = path[path.length - 1];
  const [afters, setAfters] = useState(/** @type {string[]} */ ([]));
  const after = afters.at(-1);
  const query = { prefix, limit: String(PAGE), ...(shared.delimiter && { delimiter: shared.delimiter }), ...(after && { after }) };
  const live = shared.livePrefix !== null && prefix.startsWith(shared.livePrefix);
  /** @type {{data: ListPage | null, problem: Problem | null, refresh: () => void}} */
  const { data: page, problem, refresh } = usePolled((signal) => getJson({ path: 'kv', query }, signal), live ? null : WITHOUT_WATCH_MS, [after]);
  useEffect(() => {
    const listener = (/** @type {string} */ key) => { if (key.startsWith(prefix)) refresh(); };
    shared.listeners.add(listener);
    return () => { shared.listeners.delete(listener); };
  }, []);
  // The last key of a later page may be deleted.
  useEffect(() => { if (after && page && isEmpty(page)) setAfters(afters.slice(0, -1)); }, [page]);
  const list = useRef(/** @type {HTMLUListElement | null} */ (null));

  /** @param {string[]} trail where each page after the first begins */
  function turnTo(trail) {
    setAfters(trail);
    list.current?.firstElementChild?.scrollIntoView({ block: 'nearest' });
  }

  if (!page) return problem ? h(Failure, { problem }) : h(Loading, { what: 'the keys' });
  const { keys, prefixes = [], next } = page;
  return [
    h(Failure, { problem }),
    !after && isEmpty(page) && h(Empty, { prefix }),
    h('ul', { ref: list },
      prefixes.map((child) => h(Folder, { key: `directory ${child}`, path: [...path, child], shared })),
      keys.map((entry) => h(Leaf, { key: `key ${entry.key}`, entry, prefix, shared }))),
    (after || next) && h('div', { class: 'row pages' },
      h('button', { 'aria-disabled': !after, onClick: () => turnTo(afters.slice(0, -1)) }, 'Previous'),
      h('button', { 'aria-disabled': !next, onClick: () => next && next !== after && turnTo([...afters, next]) }, `Next ${PAGE}`)),
  ];
}

/** @param {ListPage} page */
function isEmpty({ keys, prefixes = [], next }) {
  return keys.length + prefixes.length === 0 && !next;
}

/** @param {{prefix: string}} props */
function Empty({ prefix }) {
  return prefix
    ? h('p', { class: 'muted' }, 'No key begins with this. Try a shorter prefix.')
    : [h('p', { class: 'muted' }, 'There are no keys yet. To store one, run'), h(Command, null, 'kvorum put hello world')];
}

/**
 * The name of a key or a directory, without the directories of the prefix. A prefix that ends within a name does not shorten it.
 * @param {string} prefix
 * @param {string} path
 * @param {string} delimiter
 */
function nameBelow(prefix, path, delimiter) {
  const start = delimiter && prefix.includes(delimiter) ? prefix.lastIndexOf(delimiter) + delimiter.length : 0;
  return path.slice(start) || path;
}

/** @param {{path: string[], shared: Shared}} props */
function Folder({ path, shared }) {
  const [parent, prefix] = path.slice(-2);
  const [open, setOpen] = useState(shared.selected.startsWith(prefix));
  useEffect(() => { if (shared.selected.startsWith(prefix)) setOpen(true); }, [shared.selected]);
  useEffect(() => { if (open) shared.opened(path); }, [open]);
  return h('li', null,
    h('button', { class: 'entry folder', 'aria-expanded': open, onClick: () => setOpen(!open) }, h(KeyName, { text: nameBelow(parent, prefix, shared.delimiter) })),
    open && h('div', { class: 'below' }, h(Directory, { path, shared })));
}

/** @param {{entry: import('../node/types.js').ListEntry, prefix: string, shared: Shared}} props */
function Leaf({ entry: { key, bytes: size, expires }, prefix, shared }) {
  return h('li', null,
    h('a', { class: 'entry', href: shared.link({ key }), 'aria-current': key === shared.selected },
      h(KeyName, { text: nameBelow(prefix, key, shared.delimiter) }), ' ',
      expires && h(Badge, { tone: 'plain' }, 'expires in ', h(Countdown, { until: expires })), ' ',
      h('small', null, bytes(size))));
}
