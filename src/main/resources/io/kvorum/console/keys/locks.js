// The locks of Kvorum's own clients: the key `lock:NAME` with a document that names the holder.
import { getJson } from '../node/request.js';
import { visible } from '../ui/format.js';
import { usePolled } from '../ui/live.js';
import { Card, Countdown, KeyName } from '../ui/parts.js';
import { h } from '../ui/preact.js';

const PREFIX = 'lock:';
const MOST_SHOWN = 10;
/** More are listed than shown, so that released locks do not hide the held ones. */
const MOST_LISTED = 500;
const EVERY_MS = 2000;

/** @param {unknown} document */
function isReleased(document) {
  return document instanceof Object && 'released' in document;
}

/**
 * Who holds the lock; null when the key is no lock.
 * @param {string} key
 * @param {unknown} document its value
 * @param {string} [expires]
 */
export function lockState(key, document, expires) {
  if (!key.startsWith(PREFIX) || !(document instanceof Object) || !('holder' in document) || typeof document.holder !== 'string') return null;
  const holder = h('bdi', null, visible(document.holder));
  return isReleased(document)
    ? ['released by ', holder, expires && [', and kept for ', h(Countdown, { until: expires })]]
    : ['held by ', holder, expires && [', free in ', h(Countdown, { until: expires }), ' unless renewed']];
}

/** @param {{link: (change: Record<string, string>) => string}} props */
export function Locks({ link }) {
  const target = { path: 'kv', query: { prefix: PREFIX, values: 'true', limit: String(MOST_LISTED) } };
  /** @type {{data: import('../node/types.js').ListPage | null, problem: unknown}} */
  const { data, problem } = usePolled((signal) => getJson(target, signal), EVERY_MS, []);
  const heldFirst = (data?.keys ?? []).toSorted((one, other) => Number(isReleased(one.value)) - Number(isReleased(other.value)));
  const locks = heldFirst.map(({ key, value, expires }) => ({ key, state: lockState(key, value, expires) })).filter(({ state }) => state);
  if (problem || locks.length === 0) return null;
  return h(Card, { title: 'Locks', aside: (data?.next || locks.length > MOST_SHOWN) && h('a', { href: link({ prefix: PREFIX }) }, 'Show all') },
    h('ul', { class: 'locks' }, locks.slice(0, MOST_SHOWN).map(({ key, state }) =>
      h('li', { key }, h('a', { href: link({ key }) }, h(KeyName, { text: key.slice(PREFIX.length) })), ' ', h('small', null, state)))));
}
