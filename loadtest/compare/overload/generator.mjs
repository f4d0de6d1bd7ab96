// The load generator in JavaScript. lib/overload_generators.py describes its arguments, and what it is asked.
// One more argument is the entry point of Kvorum's client. Without it, the clients are plain connections.

import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { plainCalls } from './plain.mjs';

/** @import * as Library from '../../../src/clients/javascript/types/node.mjs' */

const TICK_MS = 5;
const TIMELY_MS = 5000;
const KEYS = 4999;
const LOCKS = 5;
const VALUE = 'x'.repeat(100);

const [urls, count, op, prefix, path] = process.argv.slice(2);
/** @type {typeof Library | undefined} */
const library = path ? await import(pathToFileURL(path).href) : undefined;
const clients = library ? Array.from({ length: Number(count) }, () => new library.Kvorum(urls)) : [];
const plainCall = library ? undefined : await plainCalls(urls, Number(count), op, VALUE);
const locks = op === 'hold' ? await Promise.all(Array.from({ length: LOCKS }, (_, n) => clients[0].lock(prefix + n))) : [];

/** @type {Record<string, number>[]} */
const steps = [];
let calls = 0;
let waiting = 0;
let callers = 0;

/**
 * @param {Record<string, number>} step
 * @param {string} name
 */
function countIn(step, name) {
  step[name] = (step[name] ?? 0) + 1;
}

/** @param {Record<string, number>} step */
async function send(step) {
  const key = op === 'put' || op === 'add' ? `${op}:${calls % KEYS}` : prefix + calls;
  const kv = clients[calls++ % clients.length];
  if (plainCall) return plainCall(key);
  if (op === 'put') return kv.put(key, VALUE);
  if (op === 'add') return kv.add(key);
  if (op === 'lock') return (await kv.lock(key)).close();
  return kv.once(key, () => {
    countIn(step, 'ran');
    return VALUE;
  });
}

async function call() {
  const own = steps[steps.length - 1];
  const began = performance.now();
  countIn(own, 'offered');
  waiting++;
  try {
    await send(own);
  } catch (failure) {
    countIn(own, `failed ${/** @type {Error} */ (failure).name}`);
    // The next tick replaces this caller, so calls that fail at once cannot starve the timers.
    return;
  } finally {
    waiting--;
  }
  countIn(own, performance.now() - began <= TIMELY_MS ? 'timely' : 'late');
  countIn(steps[steps.length - 1], 'completed');
  if (waiting < callers) call();
}

/** @param {number[]} load */
async function step([rate, wantedCallers]) {
  const began = performance.now();
  steps.push({ began: began / 1000 });
  callers = wantedCallers;
  for (let passed = 0, offered = 0; passed < 1000; ) {
    await sleep(Math.min(TICK_MS, 1000 - passed));
    passed = Math.min(1000, performance.now() - began);
    for (; offered < Math.floor((rate * passed) / 1000); offered++) call();
    for (let free = callers - waiting; free > 0; free--) call();
  }
  return steps;
}

for await (const line of createInterface(process.stdin)) {
  console.log(JSON.stringify(op === 'hold' ? locks.map((lock) => lock.isHeld()) : await step(line.split(' ').map(Number))));
}
process.exit();
