// Reads a whole list in pages, each from a target at random: the place in it is the last key.
import { check } from 'k6';
import { field } from './failover.js';
import { list } from './kv.js';

const pageKeys = 20;

// The keys that begin so, null when a page did not come.
export function listed(prefix) {
  const keys = [];
  let after = null;
  do {
    const page = list(prefix, after, pageKeys);
    if (!check(page, { 'list answers 200': (r) => r.status === 200 }, { op: 'list' })) {
      return null;
    }
    keys.push(...field(page, 'keys').map((entry) => entry.key));
    after = field(page, 'next') || null;
  } while (after !== null);
  return keys;
}
