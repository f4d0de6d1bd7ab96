// What takes the space below a prefix. The page lists every key once, and again only on request, because that is work for the cluster.
import { Problem, getJson } from '../node/request.js';
import { bytes, counted, percent } from '../ui/format.js';
import { usePolled, useSession } from '../ui/live.js';
import { AddressField, Card, Failure, KeyName, Loading, fieldOf } from '../ui/parts.js';
import { h, useEffect, useState } from '../ui/preact.js';
import { href } from '../ui/route.js';
import { summing } from './sums.js';

const PAGE_KEYS = 1000;
const QUOTAS_EVERY_MS = 5000;
const NEARLY_FULL = 0.9;

/** @typedef {import('../ui/preact.js').Children} Children */
/** @typedef {import('../node/types.js').Quota & {counting: boolean}} Quota */

/** @param {{query: URLSearchParams}} props */
export function UsagePage({ query }) {
  const prefix = query.get('prefix') ?? '';
  const [scans, setScans] = useState(0);
  const { signIns, token } = useSession();

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    const wanted = fieldOf(event, 'prefix');
    if (wanted === prefix) setScans(scans + 1);
    else location.hash = href('usage', { prefix: wanted });
  }

  return [
    h('div', { class: 'title' },
      h('h1', null, 'Usage ', prefix && h(KeyName, { text: prefix })),
      h('form', { class: 'row', onSubmit: submit },
        h('label', { class: 'grow' }, 'Prefix', h(AddressField, { id: 'prefix', text: prefix, placeholder: 'all keys' })),
        h('button', { class: 'primary' }, 'Scan'))),
    h(Quotas, { prefix }),
    // What a token has scanned goes with it.
    h(Scan, { key: `${signIns} ${Boolean(token)} ${scans} ${prefix}`, prefix }),
  ];
}

/** @param {{link: string, name: string, share: number, tone?: string, children?: Children}} props */
function Bar({ link, name, share, tone, children }) {
  return h('li', { class: tone },
    h('div', { class: 'card-head' }, h('a', { href: link }, name ? h(KeyName, { text: name }) : 'All keys'), h('small', null, children)),
    h('progress', { value: share, 'aria-hidden': true }));
}

/** @param {{prefix: string}} props */
function Quotas({ prefix }) {
  /** @type {{data: {node: string, quotas: Quota[]} | null}} */
  const { data } = usePolled((signal) => getJson({ path: 'cluster/quotas' }, signal), QUOTAS_EVERY_MS, []);
  const quotas = data?.quotas.filter((quota) => quota.prefix.startsWith(prefix) || prefix.startsWith(quota.prefix));
  if (!data || !quotas?.length) return null;
  return h(Card, { title: `Quotas on ${data.node}` },
    h('ul', { class: 'bars' }, quotas.map(({ prefix: name, usedBytes, limitBytes, counting, full }) => {
      const share = limitBytes ? usedBytes / limitBytes : 1;
      return h(Bar, { link: href('usage', { prefix: name }), name, share, tone: full ? 'bad' : share >= NEARLY_FULL ? 'warn' : undefined },
        `${bytes(usedBytes)} of ${bytes(limitBytes)}`, counting && ', still counting', full && ', used up');
    })),
    h('p', { class: 'muted' }, 'A quota counts this node’s records, with their metadata and tombstones. The sizes below count each live key and value once.'));
}

/** @param {{prefix: string}} props */
function Scan({ prefix }) {
  const [sums, setSums] = useState(/** @type {(ReturnType<ReturnType<typeof summing>> & {done: boolean}) | null} */ (null));
  const [problem, setProblem] = useState(/** @type {Problem | null} */ (null));

  /** @param {AbortSignal} signal */
  async function scan(signal) {
    const add = summing(prefix);
    let after = '';
    try {
      do {
        const page = await getJson({ path: 'kv', query: { prefix, limit: String(PAGE_KEYS), ...(after && { after }) } }, signal);
        after = page.next;
        setSums({ ...add(page.keys), done: !after });
      } while (after);
    } catch (failure) {
      if (!(failure instanceof Problem)) throw failure;
      // Nothing repeats the scan by itself.
      failure.retryable = false;
      if (!signal.aborted) setProblem(failure);
    }
  }

  useEffect(() => {
    const abort = new AbortController();
    scan(abort.signal);
    return () => abort.abort();
  }, []);

  if (problem) return h(Failure, { problem });
  if (!sums) return h(Loading, { what: 'the keys' });
  const { total, directories, keys, done } = sums;
  const describe = (/** @type {import('./sums.js').Sum} */ sum) =>
    `${bytes(sum.bytes)} in ${counted(sum.keys, 'key')}, ${percent(sum.bytesWithoutTtl / (sum.bytes || 1))} without a TTL`;
  return [
    h('p', { role: 'status', 'aria-busy': !done }, done ? '' : 'Scanning… ', describe(total)),
    h('div', { class: 'columns' },
      h(Card, { title: 'Largest directories' },
        directories.length === 0 && h('p', { class: 'muted' }, 'No key has a / or : after this prefix.'),
        h('ul', { class: 'bars' }, directories.map((sum) =>
          h(Bar, { link: href('usage', { prefix: sum.name }), name: sum.name, share: sum.bytes / total.bytes }, describe(sum))))),
      h(Card, { title: 'Largest keys' },
        h('ul', { class: 'bars' }, keys.map((sum) =>
          h(Bar, { link: href('keys', { key: sum.name }), name: sum.name, share: sum.bytes / keys[0].bytes }, bytes(sum.bytes)))))),
  ];
}
