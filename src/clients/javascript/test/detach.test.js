// Locks that pass to another process, against mock nodes.

import assert from 'node:assert/strict';
import { createHash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { connect, LONG, mock, problem, stopBothClocks } from './support.js';

/** @import { Json, Step } from './support.js' */

const SHARED = JSON.parse(readFileSync(new URL('../../lock-cases.json', import.meta.url), 'utf8')).detached;
const DETACHED = { value: SHARED.value, etag: 'detached' };
const RIVAL = { value: { holder: 'Bob', id: 'bob' }, etag: 'bob' };

/**
 * A node that stores one key, and a client that leaves all retries of writes to its locks.
 * @param {import('node:test').TestContext} t
 * @param {Json} [entry]
 */
async function store(t, entry) {
  const stored = { entry };
  /** @param {Json[]} items */
  const apply = ([{ op, value, ifMatch }]) => {
    if (op === 'get') return stored.entry ?? problem(404, 'not_found');
    if (ifMatch !== stored.entry?.etag) return problem(412, 'precondition_failed');
    stored.entry = op === 'put' ? { value, etag: randomUUID() } : undefined;
    return { etag: stored.entry?.etag, timestamp: '1.00000' };
  };
  /** @type {Step} */
  const applyAndDrop = (items) => apply(items) && 'drop';
  const node = await mock(t, apply);
  return { stored, node, apply, applyAndDrop, kv: connect(t, [node], { retryWrites: false }) };
}

test('a lock is attached once, and its former holder has no say', async (t) => {
  const { stored, node, kv } = await store(t);
  const { former, secret } = await kv.withLock('seat', async (former) => {
    for (const ttl of [0, Infinity]) await assert.rejects(former.detach(ttl), RangeError);
    return { former, secret: await former.detach(600_000) };
  });
  await former.closeNow();
  await assert.rejects(former.detach(600_000), /already closed or detached/);
  assert.deepEqual([former.isHeld(), former.signal.aborted, node.items.at(-1)?.ttl], [false, false, '600000ms']);
  assert.equal(await kv.tryLock('seat'), undefined);

  assert.equal(await kv.attachLock('seat', stored.entry?.value.id), undefined);
  await assert.rejects(kv.attachLock('seat', /** @type {any} */ (undefined)), /must be a string/);
  const lock = await kv.attachLock('seat', secret);
  assert(lock && lock.isHeld() && !await kv.attachLock('seat', secret));
  await lock.close();
  assert(!await kv.attachLock('seat', secret) && !stored.entry && !JSON.stringify(node.items).includes(secret));
});

test('the stored value is that of the other languages, and covers atLeast', async (t) => {
  stopBothClocks(t);
  const { stored, node, kv } = await store(t, DETACHED);
  const lock = await kv.attachLock('seat', SHARED.secret, { holder: 'Ada', atLeast: LONG });
  const id = createHash('sha256').update(await lock?.detach(1) ?? '').digest('hex');
  assert.deepEqual([stored.entry?.value, node.items.at(-1)?.ttl], [{ ...SHARED.value, id }, `${LONG}ms`]);
});

test('an unanswered renewal and lost responses to both writes do no harm', async (t) => {
  const { stored, node, apply, applyAndDrop, kv } = await store(t);
  const lock = await kv.lock('seat');
  stored.entry = { value: { ...stored.entry?.value, renewed: true }, etag: 'renewed' };
  node.script = [apply, apply, applyAndDrop, apply];
  const secret = await lock.detach(LONG);
  node.script = [apply, applyAndDrop, apply];
  assert((await kv.attachLock('seat', secret, { atLeast: 1000 }))?.isHeld());
});

test('a lock whose secret nobody got is released', async (t) => {
  const { stored, node, apply, applyAndDrop, kv } = await store(t);
  const lock = await kv.lock('seat');
  node.script = [applyAndDrop, 'drop', 'drop', apply];
  await assert.rejects(lock.detach(LONG), { name: 'UnknownOutcomeError' });
  await lock.close();
  assert.equal(stored.entry, undefined);
});

test('an attempt that wrote nothing leaves the secret valid', async (t) => {
  const { stored, node, apply, kv } = await store(t, DETACHED);
  node.script = [apply, 'drop', apply];
  await assert.rejects(kv.attachLock('seat', SHARED.secret, { maxWait: 0 }), { name: 'UnknownOutcomeError' });
  await kv.close();
  assert.equal(stored.entry, DETACHED);
});

test('whoever is second gets nothing and deletes nothing', async (t) => {
  const { stored, node, apply, kv } = await store(t);
  const lock = await kv.lock('seat');
  stored.entry = RIVAL;
  await assert.rejects(lock.detach(LONG), { name: 'LockLostError' });
  await lock.close();

  node.script = [DETACHED, apply];
  assert.equal(await kv.attachLock('seat', SHARED.secret), undefined);
  await kv.close();
  assert.equal(stored.entry, RIVAL);
});
