// What the manual of the last release shows. Programs depend on all of it, so nothing here may be removed.
// The linter type-checks this file against the declarations, which pins the released types too.
// hosts.test.js and types/ pin CommonJS, typed values and the global dispatcher, and once.test.js the stored form of once().

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as kvorum from 'kvorum';
import * as browser from '../src/index.js';
import { connect, event, LONG, mock, problem, stopClock } from './support.js';

const ERRORS = [
  'ConditionFailedError',
  'FingerprintMismatchError',
  'InProgressError',
  'KvorumError',
  'LockHeldError',
  'LockLostError',
  'RejectedError',
  'ResultNotStoredError',
  'SiblingsError',
  'UnavailableError',
  'UnknownOutcomeError',
];
const MEMBERS = {
  Kvorum: [
    'get',
    'getEntry',
    'put',
    'putIfAbsent',
    'replace',
    'remove',
    'delete',
    'expire',
    'add',
    'rateLimit',
    'take',
    'update',
    'batch',
    'entries',
    'keys',
    'watch',
    'mirror',
    'lock',
    'tryLock',
    'attachLock',
    'withLock',
    'once',
    'close',
    Symbol.asyncDispose,
  ],
  FencedLock: [
    'token',
    'signal',
    'isHeld',
    'lost',
    'close',
    'closeNow',
    'detach',
    Symbol.asyncDispose,
  ],
  Mirror: [
    'get',
    'getEntry',
    'has',
    'size',
    'keys',
    'values',
    'entries',
    'isCurrent',
    'status',
    'close',
    Symbol.iterator,
    Symbol.asyncDispose,
  ],
  Watch: ['next', 'return', 'close', Symbol.asyncIterator, Symbol.asyncDispose],
  Outcome: ['entry'],
};
const EXPIRES = new Date('2040-01-01');
/** @type {kvorum.CallOptions} */
const CALL = { timeout: LONG, signal: new AbortController().signal };

/** @type {(actual: any, expected: object) => void} */
function assertHas(actual, expected) {
  for (const [name, value] of Object.entries(expected)) assert.deepEqual(actual[name], value, name);
}

for (const [host, exported] of Object.entries({
  Node: Object(kvorum),
  browsers: Object(browser),
})) {
  test(`the exports for ${host} remain`, () => {
    assert.equal(typeof exported.DELETE, 'symbol');
    assert.equal(typeof exported.Entry, 'function');
    for (const name of ERRORS) {
      const error = new exported[name]('detail', { status: 400, requestId: 'r' });
      assert(error instanceof exported.KvorumError && error instanceof Error);
      assertHas(error, { name, message: 'detail', status: 400, requestId: 'r' });
    }
    for (const [name, members] of Object.entries(MEMBERS)) {
      assert.deepEqual(
        members.filter((member) => !(member in exported[name].prototype)),
        [],
      );
    }
    for (const name of ['get', 'put', 'delete', 'expire', 'add', 'rateLimit', 'take']) {
      assert.equal(typeof exported.Operation[name], 'function');
    }
  });
}

test('the settings remain', async (t) => {
  // The client would probe a node whose response is slow.
  stopClock(t);
  const node = await mock(t);
  const spy = t.mock.fn(fetch);
  /** @type {kvorum.Settings} */
  const settings = {
    timeout: LONG,
    token: 'word',
    connections: 2,
    waitQueue: 0,
    retryWrites: false,
    maxAnswerBytes: 1000,
    fetch: spy,
  };
  await connect(t, [node], settings).put('k', 1);
  assertHas(node.items[0], { authorization: 'Bearer word', id: undefined });
  assert.equal(spy.mock.calls.at(-1)?.arguments[0], `http://${node.url}/kv`);
  for (const file of [
    { tokenFile: 'missing' },
    { authorities: 'missing' },
    { certificate: 'missing' },
  ]) {
    assert.throws(() => connect(t, [node], file), /ENOENT/);
  }
});

test('a replaced global fetch is followed, unless the setting fetch or direct bypasses it', async (t) => {
  const node = await mock(t);
  const [following, bypassing] = [connect(t, [node]), connect(t, [node], { fetch })];
  const direct = connect(t, [node], { direct: true });
  const builtIn = fetch;
  t.after(() => (globalThis.fetch = builtIn));
  globalThis.fetch = async () => Response.json({ key: 'k', value: 'mocked' });
  assert.deepEqual([await following.get('k'), await bypassing.get('k')], ['mocked', 1]);
  assert.equal(await direct.get('k'), 1);
});

test('the methods keep their options, requests and results', async (t) => {
  const node = await mock(t);
  const kv = connect(t, [node]);
  /** @type {[kvorum.ReadOptions, kvorum.ExpiryOptions, kvorum.WriteOptions, kvorum.AddOptions]} */
  const [read, expiry, write, bounds] = [
    { r: 2 },
    { ttl: 60, w: 'all' },
    { keepTtl: true, ifPresent: true, context: 'c', contentType: 'text/html' },
    { min: 0, max: 9n },
  ];
  /** @type {[() => Promise<unknown>, unknown, object][]} */
  const calls = [
    [() => kv.get('k', { ...read, ...CALL }), 1, { op: 'get', key: 'k', r: 2 }],
    [() => kv.get('k', { linearizable: true }), 1, { r: 'linearizable' }],
    [
      async () => (await kv.put('k', 'v', write)).etag,
      'e',
      { value: 'v', ttl: 'keep', ifMatch: '*', context: 'c', contentType: 'text/html' },
    ],
    [
      () => kv.putIfAbsent('k', Buffer.of(1), expiry),
      true,
      { valueBase64: 'AQ==', ifNoneMatch: '*', ttl: '60ms', w: 'all' },
    ],
    [() => kv.replace('k', 'e', [1], CALL), true, { op: 'put', value: [1], ifMatch: 'e' }],
    [() => kv.remove('k', 'e', CALL), true, { op: 'delete', ifMatch: 'e' }],
    [() => kv.delete('k', { ifAbsent: true }), undefined, { op: 'delete', ifNoneMatch: '*' }],
    [() => kv.expire('k'), true, { op: 'patch', ttl: 'none' }],
    [
      () => kv.expire('k', { expires: EXPIRES }),
      true,
      { ttl: undefined, expires: EXPIRES.toJSON() },
    ],
    [() => kv.add('k', 2n, bounds), 1, { op: 'patch', add: '2', min: 0, max: 9 }],
    [() => kv.take('k', { ifMatch: 'e' }), 1, { op: 'delete', take: true, ifMatch: 'e' }],
    [() => kv.update('k', (old) => old + 1, expiry), 2, { value: 2, ifMatch: 'e', ttl: '60ms' }],
    [() => kv.update('k', () => kvorum.DELETE, CALL), undefined, { op: 'delete', ifMatch: 'e' }],
  ];
  for (const [call, result, request] of calls) {
    assert.equal(await call(), result);
    assertHas(node.items.at(-1), request);
  }
});

test('results keep their members and types', async (t) => {
  const stored = {
    value: 1,
    etag: 'e',
    expires: EXPIRES,
    timestamp: '1.00000',
    context: 'c',
    contentType: 'a/b',
  };
  const refusal = problem(412, 'precondition_failed', stored);
  const kv = connect(t, [await mock(t, refusal, stored)]);
  await assert.rejects(kv.add('k'), {
    code: 'precondition_failed',
    etag: 'e',
    value: 1,
    expires: EXPIRES,
  });
  const [outcome] = await kv.batch(new Set([kvorum.Operation.get('k')]), CALL);
  assertHas(outcome, { key: 'k', succeeded: true, failure: undefined });
  assertHas(outcome.entry, { key: 'k', siblings: [1], ...stored });
  /** @type {number} */
  const value = await kv.get('k');
  const sum = await kv.add('k');
  assert.equal(typeof sum === 'bigint' ? sum.toString() : sum, value);
});

test('a rate limit keeps its options and its decision', async (t) => {
  const node = await mock(t, problem(412, 'precondition_failed', { remaining: 1, retryAfterMs: 7 }));
  /** @type {kvorum.RateLimitOptions} */
  const limit = { rate: 5, per: 60_000, burst: 9, cost: 2, w: 'all' };
  /** @type {kvorum.RateLimitDecision} */
  const decision = await connect(t, [node]).rateLimit('k', { ...limit, ...CALL });
  assertHas(decision, { allowed: false, remaining: 1, retryAfter: 7 });
  assertHas(node.items[0], { op: 'patch', ...limit, per: '60000ms' });
});

test('lists keep their options', async (t) => {
  const node = await mock(t);
  const kv = connect(t, [node], { fetch: async (url) => Response.json({ keys: [{ key: url }] }) });
  /** @type {kvorum.ListOptions} */
  const options = { after: 'ab', readableOnly: true, ...CALL };
  assert.match((await kv.keys('a', options).next()).value, /prefix=a&.*values=false&after=ab$/);
  assert.match((await kv.entries().next()).value.key, /prefix=&.*values=true$/);
});

test('locks keep their options and format', async (t) => {
  const node = await mock(t, problem(404, 'not_found'), 'ok');
  /** @type {kvorum.LockOptions} */
  const options = {
    maxWait: 0,
    lease: 60_000,
    margin: 5,
    atLeast: 1,
    holder: 'me',
    signal: CALL.signal,
  };
  const lock = await connect(t, [node]).lock('report', options);
  assert.deepEqual([lock.name, typeof lock.token], ['report', 'bigint']);
  const written = node.items.find(({ op }) => op === 'put');
  assertHas(written, { key: 'lock:report', ttl: '60005ms' });
  assertHas(written?.value, { holder: 'me', renewed: false });
});

test('once keeps its options, and its error the result', async (t) => {
  const node = await mock(t, ([{ op }]) =>
    op === 'get' ? problem(404, 'not_found') : { etag: 'e', timestamp: '1.0' },
  );
  const kv = connect(t, [node]);
  /** @type {kvorum.OnceOptions} */
  const options = {
    ttl: 70_000,
    lease: 60_000,
    margin: 5,
    maxWait: 0,
    fingerprint: 'abc',
    holder: 'me',
    signal: CALL.signal,
  };
  /** @type {number} */
  const result = await kv.once('k', async () => 7, options);
  const [pending, done] = node.items.filter(({ op }) => op === 'put');
  assert.deepEqual(
    [result, pending.ttl, pending.value.holder, done.ttl],
    [7, '60005ms', 'me', '70000ms'],
  );
  await assert.rejects(
    kv.once('unstorable', () => Symbol.iterator),
    (error) => error instanceof kvorum.ResultNotStoredError && error.result === Symbol.iterator,
  );
});

test('watches and mirrors keep their options and events', async (t) => {
  const node = await mock(t);
  node.stream = [event('put', { key: 'k', value: 1 }), event('synced', {}, '7')];
  const kv = connect(t, [node]);
  /** @type {kvorum.WatchOptions} */
  const watchOptions = {
    exact: true,
    state: true,
    values: true,
    since: '6',
    allEvents: true,
    ...CALL,
  };
  const watch = await kv.watch('k', watchOptions);
  /** @type {kvorum.WatchEvent | undefined} */
  const put = (await watch.next()).value;
  assert.deepEqual(
    [put?.type, put?.key, put?.value, put?.entry?.value, put?.problem],
    ['put', 'k', 1, 1, undefined],
  );
  assert.equal((await watch.next()).value?.id, '7');
  /** @type {kvorum.MirrorOptions} */
  const mirrorOptions = {
    onChange() {},
    onStatus() {},
    maxBytes: 10_000,
    optional: true,
    ...CALL,
  };
  assert((await kv.mirror('', mirrorOptions)).isCurrent());
});
