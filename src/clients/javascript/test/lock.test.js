// How locks are acquired, waited for and released: the cases that all clients share, and mock nodes.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { LockLostError, UnavailableError } from 'kvorum';
import { Call } from '../src/call.js';
import { Kvorum as PortableKvorum } from '../src/client.js';
import { Cluster } from '../src/cluster.js';
import { Endpoint } from '../src/endpoints.js';
import { AcquisitionPlan } from '../src/plan.js';
import { Deferred } from '../src/time.js';
import { fetchTransport } from '../src/transport.js';
import { connect, LONG, mock, problem, stopBothClocks, until } from './support.js';

/** @import { Step } from './support.js' */

const QUEUED = problem(412, 'precondition_failed', { queued: true });
const TURNED_AWAY = problem(412, 'precondition_failed');
const MISSING = problem(404, 'not_found');
const HELD = { value: { holder: 'Ada' }, etag: 'a' };

/** @param {import('./support.js').MockNode} node */
const operations = (node) => node.items.map(({ op }) => op).join(' ');

const TABLE = JSON.parse(readFileSync(new URL('../../lock-cases.json', import.meta.url), 'utf8'));

for (const [name, { only = ['javascript'], options, rows }] of Object.entries(TABLE.cases)) {
  if (!only.includes('javascript')) continue;
  test(name, () => {
    const { lease, margin, ...terms } = { ...TABLE.options, ...options };
    const plan = new AcquisitionPlan({ ...terms, ttl: lease + margin });
    const circumstances = { ...TABLE.circumstances };
    for (const row of rows) {
      if (!Array.isArray(row)) {
        Object.assign(circumstances, row);
        continue;
      }
      const [state, step, answer] = row;
      assert.deepEqual([plan.state, plan.next(circumstances)], [state, step]);
      if (answer) plan.record(step, answer);
    }
  });
}

test('a free lock takes one write, unless an unowned lock would be costly', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, ([{ op }]) => (op === 'get' ? MISSING : 'ok'));
  const kv = connect(t, [node]);
  await kv.lock('a');
  await kv.tryLock('b', { maxWait: LONG });
  await kv.lock('c', { maxWait: 0 });
  await kv.lock('d', { maxWait: LONG, atLeast: 1000 });
  await kv.lock('e', { lease: 600_000 });
  assert.equal(operations(node), `put${' get put'.repeat(4)}`);
});

test('a wrong token costs a lock one failed login', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, problem(401, 'unauthenticated'));
  await assert.rejects(connect(t, [node]).lock('report'), { code: 'unauthenticated' });
  assert.equal(operations(node), 'put');
});

test('a first write that met an outage is undone afterwards', async (t) => {
  const node = await mock(t, ([{ op }]) => (op === 'put' ? 'drop' : problem(503, 'disk_full')));
  await assert.rejects(connect(t, [node]).lock('report', { maxWait: 1500 }), { name: 'UnavailableError' });
  const sent = node.items.length;
  await until(() => node.items.length > sent);
  node.script = [{ value: node.items[0].value, etag: 'e' }, 'ok'];
  await until(() => operations(node).endsWith('delete'));
});

test('a waiter keeps its place, reserves, and counts its lease and token from the confirmation', async (t) => {
  const pass = stopBothClocks(t);
  const node = await mock(t, ...Array(5).fill(() => pass(50) ?? QUEUED),
    () => pass(1900) ?? { etag: 'reserved', timestamp: '1.00000' }, { etag: 'confirmed', timestamp: '2.00000' });
  const lock = await connect(t, [node]).lock('report', { maxWait: LONG, lease: 1000 });
  assert.deepEqual([lock.isHeld(), lock.token], [true, 2n << 16n]);
  assert.deepEqual(node.items.map(({ ttl, ifMatch }) => [ttl, ifMatch]),
    [...Array(4).fill(['11000ms', undefined]), ['3000ms', undefined], ['3000ms', undefined], ['11000ms', 'reserved']]);
  assert(node.items.every(({ first }) => first));
  assert.deepEqual(node.waits, [[250, 0], [250, 50], [250, 100], [250, 150], [2000, 200], [2000, 250]]);
});

test('a waiter that gets the whole lease counts it from its last request', async (t) => {
  const pass = stopBothClocks(t);
  const node = await mock(t, ...Array(3).fill(() => pass(300) ?? QUEUED), () => pass(200) ?? 'ok');
  const lock = await connect(t, [node]).lock('report', { maxWait: LONG, lease: 1000 });
  assert.deepEqual([lock.isHeld(), operations(node)], [true, 'put put put put']);
});

test('a short wait queues too, names the holder, and leaves its place to the next', async (t) => {
  const pass = stopBothClocks(t);
  const node = await mock(t, HELD, () => pass(200) ?? QUEUED, HELD, HELD, 'ok');
  const kv = connect(t, [node]);
  await assert.rejects(kv.lock('report', { maxWait: 200 }), /held by Ada/);
  await kv.lock('report', { maxWait: 200 });
  assert.equal(operations(node), 'get put get get put put');
  assert.deepEqual(node.waits, [[200, 0], [200, 200]]);
});

test('no wait fails while the lock is free, even behind a caller that is queued', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, 'hang', MISSING, 'ok', QUEUED);
  const kv = connect(t, [node], { connections: 1 });
  kv.lock('report').catch(() => {});
  await until(() => node.items.length);
  assert((await kv.tryLock('report'))?.isHeld());
  assert(node.items[2].done < node.items[0].id, 'the queued insert is not reported as done');
  await kv.close();
});

test('a minimum hold, a client without ids and one behind fetch all queue', async (t) => {
  stopBothClocks(t);
  for (const [settings, atLeast, wait] of /** @type {const} */ ([[{}, 600_000, 2000], [{ retryWrites: false }, 0, 2000], [{ fetch }, 0, 250]])) {
    const node = await mock(t, HELD, 'ok');
    assert(await connect(t, [node], settings).tryLock('report', { maxWait: LONG, atLeast }));
    assert.deepEqual([node.items.map(({ ttl }) => ttl), node.waits], [[undefined, '3000ms', `${atLeast || 30_000}ms`], [[wait, 0]]]);
  }
});

test('where a request may be resent, only a reservation waits, and it has no id', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, TURNED_AWAY, 'ok');
  await new PortableKvorum(node.url, { timeout: LONG }, { ...fetchTransport(), mayResend: true }).withLock('report', () => {});
  assert.deepEqual([node.items.map(({ id }) => Boolean(id)), node.waits], [[true, false, true, true], [[250, 0]]]);
});

for (const [settings, connections] of /** @type {const} */ ([[{}, 64], [{ fetch }, 2]])) {
  test(`of a burst of locks, ${connections} wait at a node, and the others share requests`, async (t) => {
    stopBothClocks(t);
    const node = await mock(t);
    const kv = connect(t, [node], settings);
    await kv.put('warm', 1);
    const onRequest = t.mock.fn();
    node.server.on('request', ({ method }) => method === 'POST' && onRequest());
    await Promise.all(Array.from({ length: 200 }, (_, index) => kv.lock(`job${index}`)));
    assert.equal(node.waits.length, connections);
    assert(onRequest.mock.callCount() < connections + 10, `${onRequest.mock.callCount()} requests`);
  });
}

test('a standby for many locks waits briefly for each, so that all get a connection', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, ([{ op }]) => (op === 'get' ? HELD : QUEUED));
  const [kv, names] = [connect(t, [node]), Array.from({ length: 65 }, (_, index) => `job${index}`)];
  for (const name of names) kv.lock(name).catch(() => {});
  await until(() => new Set(node.items.filter(({ ttl }) => ttl === '3000ms').map(({ key }) => key)).size === names.length);
  assert(node.waits.every(([wait]) => wait === 250));
  await kv.close();
});

test('a client that keeps a lock busy never pauses', async (t) => {
  const pass = stopBothClocks(t);
  const node = await mock(t);
  const kv = connect(t, [node]);
  // No timer fires, so a pause would last until the signal aborts.
  const timers = t.mock.method(globalThis, 'setTimeout', () => ({}));
  for (let turn = 0; turn < 2; turn++) await kv.withLock('report', () => pass(4000), { signal: AbortSignal.timeout(LONG) });
  timers.mock.restore();
  assert.equal(operations(node), 'put delete put delete');
});

test('a lock that is handed to a waiting task as its client closes is released', async (t) => {
  stopBothClocks(t);
  const grant = new Deferred();
  const node = await mock(t, 'ok', 'ok', () => grant.promise.then(() => 'ok'), 'ok');
  const kv = connect(t, [node]);
  const lock = await kv.lock('report');
  const task = assert.rejects(kv.withLock('report', () => assert.fail('the work has begun')), { code: 'closed' });
  await lock.close();
  await until(() => node.items.length === 3);
  const closing = kv.close();
  grant.resolve();
  await Promise.all([task, closing]);
  assert.equal(node.items.at(-1)?.op, 'delete');
  assert.equal(node.items.filter(({ op }) => op === 'delete').length, 2);
});

test('a queued insert is not hedged while its node responds to probes', async (t) => {
  const pass = stopBothClocks(t);
  const [one, two] = [await mock(t, ...Array(4).fill(QUEUED), () => pass(1500) ?? setTimeout(150, 'ok'), 'ok'), await mock(t)];
  await connect(t, [one, two]).lock('report');
  assert.deepEqual([one.items.length, two.items.length], [6, 0]);
});

test('a waiter leaves a frozen node with the same id, and then queues again', async (t) => {
  const one = await mock(t, () => {
    one.frozen = true;
    return 'hang';
  });
  const two = await mock(t, QUEUED, 'ok');
  await connect(t, [one, two]).lock('report', { maxWait: LONG });
  assert.deepEqual(two.items.slice(0, 2).map(({ id, first }) => [id === one.items[0].id, first]), [[true, undefined], [false, true]]);
  assert(two.waits[1][1] >= 100);
  await until(() => one.hangUps);
});

for (const wasGranted of [false, true]) {
  test(`an aborted waiter hangs up, and ${wasGranted ? 'releases what it was granted' : 'makes sure of it'}`, async (t) => {
    stopBothClocks(t);
    const node = await mock(t, 'hang', wasGranted ? 'ok' : QUEUED, 'ok');
    const [kv, controller] = [connect(t, [node]), new AbortController()];
    const lock = kv.lock('report', { signal: controller.signal });
    await until(() => node.items.length);
    controller.abort();
    await assert.rejects(lock, { name: 'AbortError' });
    await until(() => node.hangUps);
    await kv.close();
    assert.equal(operations(node), wasGranted ? 'put put delete' : 'put put');
    assert.deepEqual([node.items[1].id, node.items[1].first], [node.items[0].id, undefined]);
  });
}

test('a queued insert that is given up does not count against its node', async (t) => {
  stopBothClocks(t);
  const failures = t.mock.method(Endpoint.prototype, 'recordFailure');
  const calls = t.mock.method(Call.prototype, 'moveTo');
  const node = await mock(t, 'hang', MISSING, 'ok');
  const lock = connect(t, [node]).lock('report');
  await until(() => node.items.length);
  /** @type {Call} */ (calls.mock.calls[0].this).giveUp();
  assert((await lock).isHeld());
  await until(() => node.hangUps);
  assert.equal(failures.mock.callCount(), 0);
});

test('a block whose lease has run out fails, but its own error comes first', async (t) => {
  const pass = stopBothClocks(t);
  const node = await mock(t);
  const kv = connect(t, [node]);
  const isLoss = (/** @type {unknown} */ error) =>
    error instanceof LockLostError && error.code === 'lock_lost' && !(error instanceof UnavailableError);
  await assert.rejects(kv.withLock('report', () => pass(20_000)), isLoss);
  await assert.rejects(kv.withLock('report', () => pass(20_000) ?? assert.fail('on purpose')), /on purpose/);
  const lock = await kv.lock('report');
  pass(20_000);
  await assert.rejects(lock[Symbol.asyncDispose](), isLoss);
  await lock.close();
  const failedJob = await kv.lock('report');
  pass(20_000);
  await failedJob.closeNow();
  assert.equal(operations(node), Array(4).fill('put delete').join(' '));
});

for (const [what, found, isLost] of /** @type {[string, (own: object) => Step, boolean][]} */ ([
  ['no key', () => MISSING, true],
  ['another holder', () => HELD, true],
  ['no answer', () => problem(403, 'forbidden'), true],
  ['its own late insert', (own) => ({ value: own, etag: 'late' }), true],
  ['its own renewal', (own) => ({ value: { ...own, renewed: true }, etag: 'renewed' }), false],
])) {
  test(`a refused release that finds ${what} is ${isLost ? 'a' : 'no'} loss`, async (t) => {
    stopBothClocks(t);
    t.mock.method(console, 'warn', () => {});
    const node = await mock(t, 'ok', TURNED_AWAY, () => found(node.items[0].value), 'ok');
    const result = connect(t, [node]).withLock('report', () => 'done');
    assert.equal(await result.catch(({ code }) => code), isLost ? 'lock_lost' : 'done');
  });
}

test('a release of unknown outcome is no loss, and is retried until the key would have expired', async (t) => {
  const pass = stopBothClocks(t);
  const [warnings, retries] = [t.mock.method(console, 'warn', () => {}), t.mock.method(Cluster.prototype, 'schedule', () => {})];
  const node = await mock(t, MISSING, 'ok', 'drop');
  await connect(t, [node], { retryWrites: false }).withLock('report', () => {}, { lease: 1_800_000 });
  for (const [index, millis] of [1_809_000, 1000].entries()) {
    pass(millis);
    await retries.mock.calls[index].arguments[1]?.();
  }
  assert.deepEqual(node.items.slice(2).map(({ op, ifMatch }) => `${op} ${ifMatch}`), Array(3).fill('delete e'));
  assert.deepEqual([warnings.mock.callCount(), retries.mock.callCount()], [1, 2]);
});
