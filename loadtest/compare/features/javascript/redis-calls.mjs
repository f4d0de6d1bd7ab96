// What a user of ioredis would write for each feature.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { LEASE_SECONDS, nextVersion, ONCE_SECONDS, RATE, RATE_SECONDS } from './row.mjs';

/** @import { Call, Row } from './row.mjs' */

const PAGE_KEYS = 1000;

/**
 * @param {any} redis
 * @param {Row} row
 * @returns {Promise<Call>}
 */
export async function redisCall(redis, row) {
  const { key, value } = row;
  const put = (name = key) => redis.set(name, row.encode(value));
  const get = async (name = key) => row.decode(await redis.getBuffer(name));

  switch (row.call) {
    case 'put':
      return put;
    case 'get':
    case 'mirror-read':
      return get;
    case 'update':
      return async () => {
        await redis.watch(key);
        const changed = row.encode(nextVersion(await get()));
        assert(await redis.multi().set(key, changed).exec());
      };
    case 'put-concurrently': {
      const keys = row.keys();
      return () => Promise.all(keys.map((each) => put(each)));
    }
    case 'get-concurrently': {
      const keys = row.keys();
      await Promise.all(keys.map((each) => put(each)));
      return () => Promise.all(keys.map((each) => get(each)));
    }
    case 'take':
      return async () => {
        await put();
        assert.equal(await redis.getdel(key), value);
      };
    case 'once':
      return async () => {
        const name = row.newKey();
        assert(await redis.set(name, 'running', 'EX', LEASE_SECONDS, 'NX'));
        await redis.set(name, row.encode(value), 'EX', ONCE_SECONDS);
      };
    case 'watch-event': {
      const subscriber = await subscribed(redis, key);
      row.closers.push(() => subscriber.disconnect());
      return async () => {
        const message = once(subscriber, 'pmessageBuffer');
        const data = row.encode(value);
        await redis.pipeline().set(key, data).publish(key, data).exec();
        row.decode((await message).at(-1));
      };
    }
    case 'add':
      return () => redis.incr(key);
    case 'rate-limit':
      return async () => assert.equal(await redis.fcall('rate_limit', 1, key, RATE, RATE_SECONDS), 1);
    case 'lock':
      return () => hold(redis, key, ['first']);
    case 'lock-detach':
      return () => hold(redis, key, ['first', 'secret', 'second']);
    case 'put-many': {
      const keys = row.keys();
      return () => redis.pipeline(keys.map((each) => ['set', each, value])).exec();
    }
    case 'get-many': {
      const keys = row.keys();
      return async () => assert((await redis.mget(keys)).every(Boolean));
    }
    case 'add-many': {
      const counters = row.counters();
      return () => redis.pipeline(counters.map((counter) => ['incr', counter])).exec();
    }
    case 'keys':
      return () => scan(redis, row, () => {});
    case 'entries':
    case 'mirror':
      return () => scan(redis, row, (page) => redis.mget(page));
    case 'delete-prefix':
      return () => scan(redis, row, (page) => redis.unlink(page));
    case 'watch':
      return async () => (await subscribed(redis, key)).disconnect();
    default:
      throw new Error(`unknown call: ${row.call}`);
  }
}

/**
 * @param {any} redis
 * @param {string} prefix
 */
async function subscribed(redis, prefix) {
  const subscriber = redis.duplicate();
  await subscriber.psubscribe(`${prefix}*`);
  return subscriber;
}

/**
 * The first holder takes the lock, each passes it to the next, and the last releases it.
 * @param {any} redis
 * @param {string} key
 * @param {string[]} holders
 */
async function hold(redis, key, holders) {
  assert(await redis.set(key, holders[0], 'EX', LEASE_SECONDS, 'NX'));
  for (const turn of holders.keys()) await redis.fcall('replace_holder', 1, key, ...holders.slice(turn, turn + 2));
}

/**
 * @param {any} redis
 * @param {Row} row
 * @param {(page: string[]) => unknown} use
 */
async function scan(redis, row, use) {
  let found = 0;
  for await (const page of redis.scanStream({ match: `${row.key}*`, count: PAGE_KEYS })) {
    found += page.length;
    if (page.length > 0) await use(page);
  }
  assert.equal(found, row.count);
}
