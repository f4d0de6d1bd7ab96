// Calls that wait for room, on a clock that only the mock node moves.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Backlog } from '../src/backlog.js';
import { Deferred } from '../src/time.js';
import { connect, mock, problem, stopClock, until } from './support.js';

/** @import { Json } from './support.js' */

/** @type {{ cases: Record<string, Json> }} */
const { cases } = JSON.parse(readFileSync(new URL('../../backlog-cases.json', import.meta.url), 'utf8'));

for (const [name, { rounds, pause = 0, emptyAt, sentAt, refused, joinedAt, left, tooLate, overload }] of Object.entries(cases)) {
  test(name, () => {
    const backlog = new Backlog();
    let time = 0;
    for (const took of rounds) {
      const { latency } = backlog;
      for (let call = 0; call < 64; call++) backlog.recordServed(took, latency);
      time += took;
      if (time === emptyAt) backlog.recordEmpty(sentAt);
      else backlog.recordMove(time);
    }
    if (refused) backlog.recordRefusal(time);
    assert.deepEqual([backlog.isTooLate(joinedAt, left), backlog.isOverload(joinedAt, time + pause)], [tooLate, overload]);
  });
}

/** A node at which each request takes a second. @param {import('node:test').TestContext} t */
function slowNode(t) {
  const advance = stopClock(t);
  return mock(t, (items) => (advance(items.length ? 1000 : 0), 'ok'));
}

test('a call with less than twice the latency left is not sent', async (t) => {
  const node = await slowNode(t);
  const kv = connect(t, [node], { connections: 1, timeout: 30_000 });
  const results = await Promise.allSettled(Array.from({ length: 40 }, (_, key) => kv.put(`k${key}`, 1)));
  // The thirtieth would have one second left. A request that seems overdue makes the estimate longer.
  assert(node.items.length > 20 && node.items.length < 30);
  assert.equal(Object(results[29]).reason.code, 'unavailable');
});

test('awaited bursts are no overload', async (t) => {
  const kv = connect(t, [await slowNode(t)], { connections: 1, timeout: 30_000 });
  await Promise.all(Array.from({ length: 10 }, (_, key) => kv.put(`k${key}`, 1)));
  const results = await Promise.allSettled(Array.from({ length: 40 }, (_, key) => kv.put(`k${key}`, 1)));
  assert.equal(Object(results[29]).reason.code, 'unavailable');
});

test('with the default timeout, a long burst succeeds', async (t) => {
  const advance = stopClock(t);
  const node = await mock(t, () => (advance(3000), 'ok'));
  const kv = connect(t, [node], { connections: 1, timeout: undefined });
  await Promise.all(Array.from({ length: 40 }, (_, key) => kv.put(`k${key}`, 1)));
  assert.equal(node.items.length, 40);
});

test('once() gives up in a lasting backlog, and a result passes it', async (t) => {
  const advance = stopClock(t);
  const isLoad = (/** @type {Json} */ { key }) => key.startsWith('load');
  const node = await mock(t, (items) => (advance(items.some(isLoad) ? 900 : 0), 'ok'));
  const kv = connect(t, [node], { connections: 2, timeout: 600_000 });
  const [running, receipt] = [new Deferred(), new Deferred()];
  const begun = kv.once('begun', () => (running.resolve(), receipt.promise), { lease: 50_000 }).catch(() => {});
  await running.promise;
  // Values of this size travel alone.
  const load = Array.from({ length: 30 }, (_, key) => kv.put(`load${key}`, 'x'.repeat(40_000)));
  await load[8];
  receipt.resolve();
  await assert.rejects(kv.once('new', assert.fail), { code: 'overloaded', status: 0 });
  await Promise.all([begun, ...load]);
  assert(node.items.findIndex(({ value }) => value?.once === 'done') < node.items.findIndex(({ key }) => key === 'load29'));
  assert(!node.items.some(({ key }) => key === 'new'));
});

test('once() goes on after a node has refused it as overloaded', async (t) => {
  const node = await mock(t, problem(503, 'overloaded'));
  const stop = new AbortController();
  const call = connect(t, [node]).once('k', assert.fail, { signal: stop.signal });
  await until(() => node.items.some(({ op }) => op === 'get'));
  stop.abort();
  await assert.rejects(call, { name: 'AbortError' });
});

const NOT_STARTED = { ...problem(503, 'overloaded'), queuedMs: 200 };

for (const [cause, refusal, size] of /** @type {const} */ ([['load', NOT_STARTED, 32], ['a disk', problem(503, 'overloaded'), 64]])) {
  test(`after a refusal because of ${cause}, the next batch has ${size} calls`, async (t) => {
    const advance = stopClock(t);
    const node = await mock(t, () => (advance(2000), refusal));
    const kv = connect(t, [node]);
    await kv.get('a', { timeout: 2100 }).catch(() => {});
    /** @type {number[]} */
    const sizes = [];
    node.script = [(items) => (sizes.push(items.length), 'ok')];
    await Promise.all(Array.from({ length: 64 }, (_, key) => kv.get(`k${key}`)));
    assert.equal(sizes[0], size);
  });
}

test('in a known overload, a queued call needs half of its timeout', async (t) => {
  const advance = stopClock(t);
  const node = await mock(t, () => (advance(2000), NOT_STARTED));
  const kv = connect(t, [node], { connections: 1, timeout: 30_000 });
  await kv.get('a', { timeout: 2100 }).catch(() => {});
  node.items = [];
  node.script = [() => (advance(1000), 'ok')];
  await Promise.allSettled(Array.from({ length: 40 }, (_, key) => kv.put(`k${key}`, 1)));
  assert.equal(node.items.length, 16);
});

for (const [took, attempts] of [[3000, 1], [4000, 0]]) {
  test(`overloaded after ${took} of 5000 ms leads to ${attempts} attempts elsewhere`, async (t) => {
    const advance = stopClock(t);
    const slow = await mock(t, () => (advance(took), NOT_STARTED));
    const other = await mock(t);
    await connect(t, [slow, other], { timeout: 5000 }).put('k', 1).catch(() => {});
    assert.equal(other.items.length, attempts);
  });
}

test('a call with an endless timeout is retried after overloaded', async (t) => {
  const [busy, other] = [await mock(t, NOT_STARTED), await mock(t)];
  await connect(t, [busy, other], { timeout: Infinity }).put('k', 1);
  assert(other.items.length > 0);
});
