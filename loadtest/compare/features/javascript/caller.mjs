// The callers in JavaScript: caller.mjs CLIENT ADDRESS PATH. lib/features_callers.py describes what they are asked.
// PATH is the entry point of Kvorum's client. NODE_PATH has the other libraries.

import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { expressCall, kvorumStores, redisStores } from './express-calls.mjs';
import { kvorumCall } from './kvorum-calls.mjs';
import { redisCall } from './redis-calls.mjs';
import { Row } from './row.mjs';

/** @import { Call } from './row.mjs' */

/**
 * @param {string[]} parameters
 * @returns {Promise<(row: Row) => Promise<Call>>}
 */
async function connect([client, address, path]) {
  if (client === 'express' || client === 'connect-redis') {
    const stores = client === 'express' ? kvorumStores(address, path) : await redisStores(address);
    return (row) => expressCall(stores, row);
  }
  if (client === 'ioredis') {
    const Redis = createRequire(import.meta.url)('ioredis');
    const redis = new Redis(Number(address), '127.0.0.1');
    return (row) => redisCall(redis, row);
  }
  const library = await import(pathToFileURL(path).href);
  const kv = new library.Kvorum(address);
  return (row) => kvorumCall(library, kv, row);
}

/**
 * @param {Row} row
 * @param {Call} call
 * @param {number} seconds
 */
async function repeat(row, call, seconds) {
  const times = [];
  const end = performance.now() + 1000 * seconds;
  try {
    do {
      const began = performance.now();
      await call();
      times.push(performance.now() - began);
    } while (performance.now() < end);
  } finally {
    for (const close of row.closers) await close();
  }
  return { calls: times.length, median_seconds: Float64Array.from(times).sort()[times.length >> 1] / 1000 };
}

const callOf = await connect(process.argv.slice(2));
/** @type {(seconds: number) => Promise<object>} */
let measure = () => Promise.reject(new Error('no call has been prepared'));

/** @param {any} command */
async function obey({ prepare, seconds }) {
  if (!prepare) return measure(seconds);
  const row = new Row(prepare);
  measure = repeat.bind(undefined, row, await callOf(row));
  return {};
}

for await (const line of createInterface(process.stdin)) {
  const answer = await obey(JSON.parse(line)).catch((failure) => ({ failure: String(failure) }));
  console.log(JSON.stringify(answer));
}
process.exit();
