// Each feature through Kvorum's JavaScript client.

import assert from 'node:assert/strict';
import { collected, LEASE_SECONDS, nextVersion, ONCE_SECONDS, RATE, RATE_SECONDS } from './row.mjs';

/** @import * as Library from '../../../../src/clients/javascript/types/node.mjs' */
/** @import { Call, Row } from './row.mjs' */

/**
 * @param {typeof Library} library
 * @param {Library.Kvorum} kv
 * @param {Row} row
 * @returns {Promise<Call>}
 */
export async function kvorumCall({ Operation }, kv, row) {
  const { key, value, count } = row;
  /** @param {Library.Operation[]} operations */
  const batch = async (operations) => {
    const outcomes = await kv.batch(operations);
    assert.equal(outcomes.filter((outcome) => outcome.succeeded).length, count);
    return outcomes;
  };

  switch (row.call) {
    case 'put':
      return () => kv.put(key, value);
    case 'get': {
      const stored = await kv.get(key);
      assert.deepEqual(stored instanceof Uint8Array ? Buffer.from(stored) : stored, value);
      return () => kv.get(key);
    }
    case 'update':
      return () => kv.update(key, nextVersion);
    case 'put-concurrently': {
      const keys = row.keys();
      return () => Promise.all(keys.map((each) => kv.put(each, value)));
    }
    case 'get-concurrently': {
      const keys = row.keys();
      await Promise.all(keys.map((each) => kv.put(each, value)));
      return async () => assert((await Promise.all(keys.map((each) => kv.get(each)))).every(Boolean));
    }
    case 'take':
      return async () => {
        await kv.put(key, value);
        assert.equal(await kv.take(key), value);
      };
    case 'once':
      return () => kv.once(row.newKey(), () => value, { ttl: 1000 * ONCE_SECONDS });
    case 'watch-event': {
      const watch = await kv.watch(key);
      row.closers.push(() => watch.close());
      const events = watch[Symbol.asyncIterator]();
      return async () => {
        await kv.put(key, value);
        assert.equal((await events.next()).value.value.version, value.version);
      };
    }
    case 'mirror-read': {
      const mirror = await kv.mirror(key);
      row.closers.push(() => mirror.close());
      return () => assert(mirror.get(key));
    }
    case 'add':
      return () => kv.add(key);
    case 'rate-limit':
      return async () => assert((await kv.rateLimit(key, { rate: RATE, per: 1000 * RATE_SECONDS })).allowed);
    case 'lock':
      return async () => (await kv.lock(key)).close();
    case 'lock-detach':
      return async () => {
        const secret = await (await kv.lock(key)).detach(1000 * LEASE_SECONDS);
        const attached = await kv.attachLock(key, secret);
        assert(attached);
        await attached.close();
      };
    case 'put-many': {
      const keys = row.keys();
      return () => batch(keys.map((each) => Operation.put(each, value)));
    }
    case 'get-many': {
      const keys = row.keys();
      return async () => assert((await batch(keys.map((each) => Operation.get(each)))).every(({ entry }) => entry?.value));
    }
    case 'add-many': {
      const counters = row.counters();
      return () => batch(counters.map((counter) => Operation.add(counter)));
    }
    case 'keys':
      return async () => assert.equal((await collected(kv.keys(key))).length, count);
    case 'entries':
      return async () => assert.equal((await collected(kv.entries(key))).filter((entry) => entry.value).length, count);
    case 'delete-prefix':
      return async () => batch((await collected(kv.keys(key))).map((each) => Operation.delete(each)));
    case 'mirror':
      return async () => {
        const mirror = await kv.mirror(key);
        const { size } = mirror;
        await mirror.close();
        assert.equal(size, count);
      };
    case 'watch':
      return async () => (await kv.watch(key)).close();
    default:
      throw new Error(`unknown call: ${row.call}`);
  }
}
