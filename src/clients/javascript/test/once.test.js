// once(), against the real nodes that .ci/languages starts, and against mock nodes for outages.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { describe, test } from 'node:test';
import { Deferred } from '../src/time.js';
import { connect, fillQuota, LONG, mock, newKey, problem, program, setting, stopBothClocks, until } from './support.js';

const [MISSING, FAILED, FULL] = [problem(404, 'not_found'), problem(412, 'precondition_failed'), problem(507, 'disk_full')];
const WRITTEN = { etag: 'e', timestamp: '1.0' };
const SHA256_OF_ABC = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
const BRIEF = { lease: 1000, margin: 0 };
const never = () => assert.fail('the function must not run');

/**
 * Resolves once a function runs that the test finishes by hand.
 * @param {import('kvorum').Kvorum} kv @param {string} key @param {import('kvorum').OnceOptions} [options]
 */
async function begin(kv, key, options) {
  const started = new Deferred();
  /** @type {Deferred<unknown>} */
  const finished = new Deferred();
  const result = kv.once(key, () => {
    started.resolve();
    return finished.promise;
  }, options);
  await Promise.race([started.promise, result]);
  return { result, finish: finished.resolve };
}

/**
 * A mock node that keeps one key. A test expires that by removing `stored`.
 * @param {import('node:test').TestContext} t
 */
async function oneKey(t) {
  /** @type {{ stored?: import('./support.js').Json, refuse: (item: import('./support.js').Json) => unknown }} */
  const key = { refuse: () => undefined };
  let writes = 0;
  const node = await mock(t, (items) => items.map((item) => {
    const refusal = key.refuse(item);
    if (refusal || item.op === 'get') return refusal || (key.stored ?? MISSING);
    if (item.ifMatch !== key.stored?.etag) return FAILED;
    key.stored = { value: item.value, etag: `e${++writes}`, timestamp: '1.0' };
    return key.stored;
  }));
  const operations = () => node.items.map(({ op, value }) => value?.once ?? op).join();
  return Object.assign(key, { node, operations });
}

/**
 * Resolves once another process runs a function, which returns 'late' at the end of its input.
 * @param {import('node:test').TestContext} t @param {string} key
 */
async function beginElsewhere(t, key) {
  const runner = program(`console.log(await kv.once(key, () => new Promise((resolve) => {
    console.log();
    process.stdin.resume().once('end', () => resolve('late'));
  }), { lease: 1000, margin: 100 }));`, key);
  t.after(() => runner.kill('SIGKILL'));
  await once(runner.stdout, 'readable');
  return runner;
}

test('the first and later callers get the same result', async (t) => {
  const kv = connect(t);
  const unchanged = ['', 0, false, null, { sum: 2n ** 63n }, new Uint8Array(), Uint8Array.of(255)].map((value) => [value, value]);
  for (const [returned, expected] of [...unchanged, [undefined, null], [new Date(0), '1970-01-01T00:00:00.000Z']]) {
    const key = newKey();
    assert.deepEqual([await kv.once(key, () => returned), await kv.once(key, never)], [expected, expected]);
  }
});

test('a function that has lost a lock never runs again, and any other error frees the key', async (t) => {
  const kv = connect(t);
  const name = newKey();
  const loss = await kv.withLock(name, () => kv.delete(`lock:${name}`)).catch((error) => error);
  const suppressing = Object.assign(new Error(), { name: 'SuppressedError', error: new Error(), suppressed: loss });
  for (const thrown of [loss, new Error('own', { cause: loss }), new AggregateError([new Error(), loss]), suppressing]) {
    const key = newKey();
    await assert.rejects(kv.once(key, () => Promise.reject(thrown)), (error) => error === thrown);
    await assert.rejects(kv.once(key, never, { maxWait: 0 }), { code: 'result_not_stored' });
  }

  const cyclic = new Error();
  cyclic.cause = cyclic;
  for (const thrown of [cyclic, AbortSignal.abort().reason, undefined]) {
    const key = newKey();
    await assert.rejects(kv.once(key, () => Promise.reject(thrown)), (error) => error === thrown);
    assert.equal(await kv.once(key, () => 'second', { maxWait: 0 }), 'second');
  }
});

test('entries have the form that all clients share', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, WRITTEN);
  await connect(t, [node]).once('k', () => Buffer.of(1), { fingerprint: 'abc', holder: 'me' });
  const [pending, done] = node.items;
  const shared = { id: pending.value.id, fingerprint: SHA256_OF_ABC };
  assert.deepEqual(pending.value, { once: 'pending', holder: 'me', renewed: false, ...shared });
  assert.deepEqual(done.value, { once: 'done', resultBase64: 'AQ==', ...shared });
  assert.deepEqual([pending.ifNoneMatch, pending.ttl, done.ifMatch, done.ttl], ['*', '30000ms', 'e', '86400000ms']);
});

test('concurrent callers run one function per key, and each gets its own copy', async (t) => {
  const [clients, prefix] = [[connect(t), connect(t)], newKey()];
  let runs = 0;
  const results = await Promise.all(Array.from({ length: 500 }, (_, at) => clients[at % 2].once(prefix + (at % 5), () => [++runs])));
  results.forEach((result, at) => assert.deepEqual(result, results[at % 5]));
  assert.deepEqual([runs, new Set(results).size], [5, 500]);
});

test('a caller waits for a running function, up to maxWait or an abort', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const { finish } = await begin(connect(t), key, { holder: 'me' });
  const patient = kv.once(key, never);
  for (const maxWait of [0, 30]) {
    await assert.rejects(kv.once(key, never, { maxWait }), { name: 'InProgressError', code: 'in_progress', message: /by me/ });
  }
  await assert.rejects(kv.once(key, never, { signal: AbortSignal.timeout(30) }), { name: 'TimeoutError' });
  finish(7);
  assert.equal(await patient, 7);
});

test('after a function has thrown, the next caller runs at once', async (t) => {
  const [kv, key, declined] = [connect(t), newKey(), new Error('declined')];
  await assert.rejects(kv.once(key, () => Promise.reject(declined)), (error) => error === declined);
  assert.equal(await kv.once(key, () => 2, { maxWait: 0 }), 2);
});

test('another fingerprint is refused, during the run and after it', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const { result, finish } = await begin(kv, key, { fingerprint: '' });
  await assert.rejects(kv.once(key, never, { fingerprint: 'b' }), { name: 'FingerprintMismatchError' });
  finish(7);
  assert.deepEqual([await result, await kv.once(key, never), await kv.once(key, never, { fingerprint: '' })], [7, 7, 7]);
  await assert.rejects(kv.once(key, never, { fingerprint: 'b' }), { code: 'fingerprint_mismatch' });
});

test('bad options, a foreign value and a full quota are refused before the run', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  /** @type {any[]} */
  const bad = [{ ttl: 0 }, { ttl: Infinity }, { lease: 1 }, { maxWait: -1 }, { fingerprint: {} }, { atLeast: 1 }];
  for (const options of bad) await assert.rejects(kv.once(key, never, options), /TypeError|RangeError/);
  for (const value of [null, 'text', { once: 'upon a time' }]) {
    await kv.put(key, value);
    await assert.rejects(kv.once(key, never), { name: 'RejectedError', code: 'not_an_idempotency_key' });
    assert.deepEqual(await kv.get(key), value);
  }
  await fillQuota(kv);
  await assert.rejects(kv.once(`full:${key}`, never), { code: 'quota_exceeded' });
});

test('an account needs no permission beyond the key', async (t) => {
  const files = setting('TEST_FILES');
  const app = connect(t, setting('TEST_SECURED'), { authorities: `${files}/ca.pem`, tokenFile: `${files}/token` });
  assert.equal(await app.once(`app/${newKey()}`, () => 1), 1);
});

test('a result that cannot be stored comes with the error, and is not computed again', async (t) => {
  const kv = connect(t);
  for (const result of [new Map(), 'x'.repeat(1_100_000)]) {
    const key = newKey();
    const error = Object(await kv.once(key, () => result).catch((thrown) => thrown));
    assert(error.name === 'ResultNotStoredError' && error.result === result && error.cause);
    await assert.rejects(kv.once(key, never), { code: 'result_not_stored', result: undefined, message: /has run.*Delete the key/ });
  }
});

test('a runner whose entry is gone stores its result, but replaces no foreign value', async (t) => {
  const [kv, gone, taken] = [connect(t), newKey(), newKey()];
  const runs = [await begin(kv, gone), await begin(kv, taken)];
  await Promise.all([kv.delete(gone), kv.put(taken, 'other')]);
  for (const { finish } of runs) finish(7);
  await assert.rejects(runs[1].result, { code: 'result_not_stored', result: 7 });
  assert.deepEqual([await runs[0].result, await kv.once(gone, never), await kv.get(taken)], [7, 7, 'other']);
});

describe('after the lease', { concurrency: true }, () => {
  test('the next caller takes over from a killed runner', async (t) => {
    const key = newKey();
    (await beginElsewhere(t, key)).kill('SIGKILL');
    assert.equal(await connect(t).once(key, () => 'next'), 'next');
  });

  for (const winner of ['next', 'late']) {
    test(`a paused runner and its successor agree if the ${winner} one finishes first`, async (t) => {
      const [kv, key] = [connect(t), newKey()];
      const paused = await beginElsewhere(t, key);
      paused.kill('SIGSTOP');
      const { result, finish } = await begin(kv, key);
      if (winner === 'next') await Promise.all([finish('next'), result]);
      paused.kill('SIGCONT');
      paused.stdin.end();
      const printed = await text(paused.stdout);
      finish('next');
      assert.deepEqual([printed.trim(), await result, await kv.once(key, never)], Array(3).fill(winner));
    });
  }
});

test('a running function keeps its key through an abort, a lapse of its lease and close()', async (t) => {
  const [advance, abort] = [stopBothClocks(t), new AbortController()];
  const node = await mock(t, WRITTEN);
  const kv = connect(t, [node]);
  const { result, finish } = await begin(kv, 'k', { lease: 1000, margin: LONG, signal: abort.signal });
  abort.abort();
  advance(2000);
  const timers = t.mock.method(globalThis, 'setTimeout');
  const closed = kv.close();
  // The timeout of close() is run by hand.
  timers.mock.calls[0].arguments[0]();
  await until(() => node.items.some(({ value }) => value?.renewed));
  finish(7);
  assert.equal(await result, 7);
  await closed;
});

test('an entry that is written after an abort is deleted', async (t) => {
  stopBothClocks(t);
  const abort = new AbortController();
  const node = await mock(t, () => abort.abort(), 'ok');
  const kv = connect(t, [node]);
  await assert.rejects(kv.once('k', never, { signal: abort.signal }), { name: 'AbortError' });
  await kv.close();
  assert.equal(node.items.map(({ op }) => op).join(), 'put,delete');
});

test('writes of unknown outcome are recognized by a read', async (t) => {
  stopBothClocks(t);
  const node = await mock(t);
  const lastWrite = () => ({ value: node.items.at(-2)?.value, etag: 'e' });
  node.script = [MISSING, 'drop', lastWrite, 'ok', 'drop', lastWrite];
  assert.equal(await connect(t, [node], { retryWrites: false }).once('k', () => 7), 7);
  assert.equal(node.items.map(({ value }) => value?.once ?? 'read').join(), 'read,pending,read,pending,done,read');
});

test("a renewal does not take the runner's own result for its lease", async (t) => {
  stopBothClocks(t);
  const node = await mock(t);
  const done = () => ({ value: { ...node.items[0].value, once: 'done', renewed: true, result: 7 }, etag: 'done' });
  node.script = ['ok', ([{ op }]) => (op === 'get' ? done() : FAILED)];
  const kv = connect(t, [node]);
  const { result, finish } = await begin(kv, 'k', { lease: 1000 });
  await until(() => node.items.length >= 3);
  await kv.get('k');
  finish(7);
  assert.equal(await result, 7);
  assert(node.items.every(({ ifMatch }) => ifMatch !== 'done'));
});

test('an outage beyond lease and margin leaves the result with the runner', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const advance = stopBothClocks(t);
  const node = await mock(t, 'ok', () => advance(16_000) ?? FULL);
  await assert.rejects(connect(t, [node]).once('k', () => 7), { code: 'result_not_stored', result: 7, message: /disk_full/ });
  assert(node.items.length > 3 && node.items.every(({ op }) => op !== 'delete'));
});

test('a first call writes first wherever a lock does', async (t) => {
  stopBothClocks(t);
  for (const [settings, options, first] of /** @type {const} */ ([
    [{}, {}, ''], [{}, { maxWait: 0 }, 'get,'], [{}, { lease: 60_000 }, 'get,'], [{ retryWrites: false }, {}, 'get,'],
  ])) {
    const { node, operations } = await oneKey(t);
    assert.equal(await connect(t, [node], settings).once('k', () => 7, options), 7);
    assert.equal(operations(), `${first}pending,done`);
    if (first) assert.equal(node.items[0].r, 'linearizable');
  }
});

test('of a burst of duplicates only the first writes', async (t) => {
  stopBothClocks(t);
  const { node, operations } = await oneKey(t);
  const kv = connect(t, [node]);
  assert.deepEqual(await Promise.all([1, 2, 3].map((result) => kv.once('k', () => result))), [1, 1, 1]);
  assert.equal(operations().replaceAll(',get', ''), 'pending,done');
});

test('where writes are refused, a replay works and a new call fails at once', async (t) => {
  stopBothClocks(t);
  for (const refusal of [problem(507, 'quota_exceeded'), problem(403, 'forbidden')]) {
    const key = await oneKey(t);
    const kv = connect(t, [key.node]);
    await kv.once('k', () => 7);
    key.refuse = ({ op }) => op === 'put' && refusal;
    assert.equal(await kv.once('k', never), 7);
    delete key.stored;
    await assert.rejects(kv.once('k', never), { code: refusal.code });
  }
});

test('on a full cluster, a replay works and a new call waits for room', async (t) => {
  stopBothClocks(t);
  for (const full of [FULL, problem(507, 'memory_full')]) {
    const key = await oneKey(t);
    const kv = connect(t, [key.node]);
    key.refuse = ({ op }) => op === 'put' && key.operations().split('get').length <= 3 && full;
    assert.equal(await kv.once('k', () => 7), 7);
    key.refuse = ({ op }) => op === 'put' && full;
    assert.equal(await kv.once('k', never), 7);
  }
});

test('storing goes on after the caller has left, and only a refusal leaves the marker', async (t) => {
  const advance = stopBothClocks(t);
  t.mock.method(console, 'warn', () => {});
  for (const [result, stored] of [[7, 7], [new Map(), undefined]]) {
    const key = await oneKey(t);
    key.refuse = ({ value }) => value?.once === 'done' && (advance(600) ?? FULL);
    await assert.rejects(connect(t, [key.node]).once('k', () => result, BRIEF), { code: 'result_not_stored', result });
    key.node.items.length = 0;
    await until(() => key.operations().includes('pending'));
    key.refuse = () => undefined;
    await until(() => key.stored?.value.once === 'done');
    assert.equal(key.stored?.value.result, stored);
  }
});

test('a result for which memory stays full leaves the marker', async (t) => {
  const advance = stopBothClocks(t);
  const key = await oneKey(t);
  const kv = connect(t, [key.node]);
  key.refuse = ({ value }) => value?.result && (advance(600) ?? problem(507, 'memory_full'));
  await assert.rejects(kv.once('k', () => 7, BRIEF), { code: 'result_not_stored', result: 7, message: /could not be stored/ });
  await assert.rejects(kv.once('k', never), /Delete the key/);
});

test('storing in the background ends with the ttl, and with the client', async (t) => {
  const advance = stopBothClocks(t);
  const warn = t.mock.method(console, 'warn', () => {});
  for (const closes of [false, true]) {
    const key = await oneKey(t);
    const kv = connect(t, [key.node]);
    key.refuse = ({ value }) => value?.once === 'done' && (advance(600) ?? FULL);
    await assert.rejects(kv.once(`${closes}`, () => 7, { ...BRIEF, ttl: closes ? LONG : 3000 }), /not been stored yet/);
    if (closes) await kv.close();
    await until(() => warn.mock.calls.some((call) => call.arguments[0].includes(`"${closes}" was not stored`)));
  }
});

for (const [outage, step] of Object.entries({ refuses: problem(503, 'unavailable'), hangs: 'hang' })) {
  test(`storing in the background lets the process exit while a node ${outage}`, async (t) => {
    let isBackground = false;
    const node = await mock(t, (items) => {
      if (!isBackground) return items.map(({ op, value }) => (op === 'get' ? MISSING : value.once === 'done' ? FULL : WRITTEN));
      child.stdin.end();
      return step;
    });
    // Only the open input keeps the program alive. Its clock leaps past each call's deadline, and a request may take for ever.
    const child = program(`
      const clock = performance.now.bind(performance);
      let leap = 0;
      performance.now = () => clock() + leap;
      process.stdin.resume();
      const options = { lease: 1_000_000, ttl: 1e10 };
      let running = 0;
      let finish;
      const finished = new Promise((resolve) => (finish = resolve));
      const work = () => {
        if (++running === 5) finish();
        return finished;
      };
      const calls = [1, 2, 3, 4, 5].map((n) => kv.once(key + n, work, options).catch(({ message }) => message));
      await finished;
      setImmediate(() => (leap = 2 * options.lease));
      const messages = await Promise.all(calls);
      console.log(messages.filter((message) => message.includes('not been stored yet')).length);`, 'k', node.url);
    const exit = once(child, 'exit');
    assert.equal(`${await once(child.stdout, 'data')}`, '5\n');
    isBackground = true;
    assert.deepEqual(await exit, [0, null]);
  });
}

test('a runner retakes a key that has expired, and its client runs no duplicate meanwhile', async (t) => {
  const advance = stopBothClocks(t);
  const key = await oneKey(t);
  const kv = connect(t, [key.node]);
  const { result, finish } = await begin(kv, 'k', { lease: 1000 });
  key.refuse = ({ value }) => value?.renewed && FULL;
  delete key.stored;
  advance(40_000);
  await assert.rejects(kv.once('k', never, { maxWait: 0 }), { code: 'in_progress' });
  key.refuse = () => undefined;
  await until(() => key.stored);
  await assert.rejects(connect(t, [key.node]).once('k', never, { maxWait: 0 }), { code: 'in_progress' });
  finish(7);
  assert.equal(await result, 7);
});

test('a key that is deleted within the lease is not retaken', async (t) => {
  stopBothClocks(t);
  const key = await oneKey(t);
  const kv = connect(t, [key.node]);
  const { result, finish } = await begin(kv, 'k', { lease: 1000 });
  delete key.stored;
  await until(() => key.operations().includes('get'));
  assert.equal(await kv.once('k', () => 'second', { maxWait: 0 }), 'second');
  finish('first');
  assert.equal(await result, 'second');
});
