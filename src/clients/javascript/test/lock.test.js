// How locks are acquired and waited for, against mock nodes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LockPacing } from '../src/lockpacing.js';
import { connect, event, LONG, mock, problem, stopClock, until } from './support.js';

const FAILED = problem(412, 'precondition_failed');
const MISSING = problem(404, 'not_found');
const HELD = { value: { holder: 'Ada' }, etag: 'a' };

/** @param {import('./support.js').MockNode} node */
const operations = (node) => node.items.map(({ op }) => op).join(' ');

test('a free lock takes one write, unless an unowned lock would be costly', async (t) => {
  stopClock(t);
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
  stopClock(t);
  const node = await mock(t, problem(401, 'unauthenticated'));
  await assert.rejects(connect(t, [node]).lock('report'), { code: 'unauthenticated' });
  assert.equal(operations(node), 'put');
});

test('a waiter writes as soon as its watch shows a release', async (t) => {
  stopClock(t);
  const node = await mock(t, FAILED, ([{ op }]) => (op === 'get' ? HELD : 'ok'));
  node.stream = [event('resync'), event('synced')];
  const lock = await connect(t, [node]).lock('report', { signal: AbortSignal.timeout(LONG) });
  assert(lock.isHeld());
});

test('a waiter polls if its watch is refused', async (t) => {
  stopClock(t);
  const node = await mock(t, FAILED, ([{ op }]) => (op === 'put' ? 'ok' : node.watches.length ? MISSING : HELD));
  node.stream = 403;
  await connect(t, [node]).lock('report', { signal: AbortSignal.timeout(LONG) });
  assert.match(operations(node), /get get put$/);
});

test('a first write that met an outage is undone afterwards', async (t) => {
  const node = await mock(t, ([{ op }]) => (op === 'put' ? 'drop' : problem(503, 'disk_full')));
  await assert.rejects(connect(t, [node]).lock('report', { maxWait: 1500 }), { name: 'UnavailableError' });
  const sent = node.items.length;
  await until(() => node.items.length > sent);
  node.script = [{ value: node.items[0].value, etag: 'e' }, 'ok'];
  await until(() => operations(node).endsWith('delete'));
});

test('a returning client lets others go first, and pauses once a period for those that poll', (t) => {
  const pass = stopClock(t);
  const pacing = new LockPacing();
  function handOver() {
    pacing.acquired();
    pass(20);
    pacing.released();
    return pacing.delay();
  }
  pacing.released();
  assert.equal(handOver(), 0);
  pacing.won(10, 2020, true);
  assert(pacing.begin(true) > 15);
  const delays = Array.from({ length: 49 }, handOver);
  assert.deepEqual(delays, [...Array(48).fill(6), 276]);
});

test('a newcomer that keeps losing backs off', (t) => {
  stopClock(t);
  t.mock.method(Math, 'random', () => 0.5);
  const pacing = new LockPacing();
  pacing.released();
  for (const delay of [30, 120, 240, 240]) {
    pacing.lost(10);
    assert.equal(pacing.delay(), delay);
  }
});
