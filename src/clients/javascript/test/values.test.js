// No argument is misread, and no value is changed in passing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { Kvorum } from 'kvorum';
import { all, connect, mock } from './support.js';

const LONG = '1.123456789012345678';
const ALMOST_ONE = '1.00000000000000000001';

/**
 * Returns the JSON that an update writes, if any.
 * @param {string} stored
 * @param {(value: any) => unknown} change
 */
async function update(stored, change) {
  let written;
  const kv = new Kvorum('localhost', {
    async fetch(_url, { body = '' }) {
      written = /"value":(.*)}/.exec(body)?.[1];
      return new Response(`{"key":"k","etag":"e","timestamp":"1.0","value":${stored}}`);
    },
  });
  await kv.update('k', change).finally(() => kv.close());
  return written;
}

for (const number of [
  LONG,
  ALMOST_ONE,
  '19.90',
  '1.0',
  '-0.0',
  '1E+400',
  '1e-400',
  '12345678901234567890',
]) {
  test(`an update of another member keeps ${number}`, async () => {
    const document = (/** @type {number} */ count) =>
      `{"a":[{"b":${number}}],"c":${number},"n":${count}}`;
    assert.equal(await update(document(0), (old) => ({ ...old, n: 1 })), document(1));
    assert.equal(await update(document(1), (old) => Object.assign(old, { n: 0 })), document(0));
    assert.equal(
      await update(document(1), (old) => structuredClone({ ...old, n: 2 })),
      document(2),
    );
    assert.equal(await update(document(1), (old) => old), undefined);
    assert.equal(await update(number, (old) => old), undefined);
  });
}

test('a long number keeps its digits when it moves, but not when it is changed', async () => {
  assert.equal(await update(`[0,${LONG}]`, (list) => list.slice(1)), `[${LONG}]`);
  assert.equal(
    await update(`{"a":${LONG}}`, ({ a }) => ({ b: a, a: Math.round(a) })),
    `{"b":${LONG},"a":1}`,
  );
  assert.equal(
    await update(`[{"a":1},{"a":${ALMOST_ONE}}]`, (list) => list.reverse()),
    `[{"a":${ALMOST_ONE}},{"a":1}]`,
  );
});

test('an update is refused if it cannot tell which digits a moved number had', async () => {
  await assert.rejects(
    update(`{"a":${ALMOST_ONE}}`, ({ a }) => ({ b: a })),
    /more digits/,
  );
  await assert.rejects(
    update(`[${LONG}1,${LONG}2]`, (list) => list.slice(1)),
    /more digits/,
  );
});

test('arguments that could be misread are refused before anything is sent', async (t) => {
  const node = await mock(t);
  /** @type {any} */
  const kv = connect(t, [node]);
  /** @type {((options: unknown) => Promise<unknown>)[]} */
  const methods = [
    ...['get', 'delete', 'expire', 'take', 'lock', 'tryLock', 'watch', 'mirror'].map((name) =>
      kv[name].bind(kv, 'k'),
    ),
    ...['put', 'putIfAbsent', 'add'].map((name) => kv[name].bind(kv, 'k', 1)),
    (options) => kv.update('k', () => 2, options),
    (options) => all(kv.keys('k', options)),
  ];
  for (const options of [
    new Date(),
    60,
    'EX',
    null,
    [],
    new Map([['ttl', 1]]),
    AbortSignal.abort(),
  ]) {
    for (const method of methods)
      await assert.rejects(method(options), /Options must be an object/);
    if (options) await assert.rejects(kv.remove('k', 'e', options), /Options must be an object/);
  }
  await assert.rejects(kv.put('k', { at: new Date(NaN) }), /invalid Date/);
  await assert.rejects(kv.put('k', 1, { keepTtl: 'false' }), /true or false/);
  await assert.rejects(kv.add('k', { ttl: 1 }), /integer/);
  await assert.rejects(kv.withLock('k', {}), /function/);
  await assert.rejects(
    kv.withLock('k', async function* () {}),
    /generator/,
  );
  await assert.rejects(all(kv.keys(/user/)), /prefix/);
  assert.throws(() => new Kvorum('8080'), /endpoint/);
  assert.deepEqual(node.items, []);
});

test('loosely typed arguments count if their meaning is clear', async (t) => {
  const node = await mock(t);
  /** @type {any} */
  const kv = connect(t, [node]);
  await kv.put('k', 1, { ifAbsent: '1' });
  assert.equal(node.items[0].ifNoneMatch, '*');
  assert(await kv.remove('k', 'e', null));
  /** @type {any} */
  const echo = connect(t, 'localhost', { fetch: async (key) => Response.json({ keys: [{ key }] }) });
  assert.match(String(await all(echo.keys(4711, { after: 47110 }))), /prefix=4711&.*after=47110/);
});

test('inherited options count, and so do dates and bytes from another realm', async (t) => {
  const node = await mock(t);
  const { bytes, expires } = runInNewContext(
    '({ bytes: new ArrayBuffer(1), expires: new Date(0) })',
  );
  await connect(t, [node]).put('k', bytes, Object.create({ expires }));
  assert.deepEqual([node.items[0].valueBase64, node.items[0].expires], ['AA==', expires.toJSON()]);
});

test('bytes are converted natively, and expose no other memory', async (t) => {
  for (const name of /** @type {const} */ (['atob', 'btoa'])) {
    const original = globalThis[name];
    globalThis[name] = () => assert.fail(`${name} is slow in Node`);
    t.after(() => Object.assign(globalThis, { [name]: original }));
  }
  const { value } = await connect(t, [await mock(t)]).put('k', Buffer.of(1, 2, 3).subarray(1));
  assert.deepEqual(new Uint8Array(value.buffer), Uint8Array.of(2, 3));
});

test('a pattern that finds nothing is reported once', async (t) => {
  const warn = t.mock.method(console, 'warn', () => {});
  const kv = connect(t, 'localhost', { fetch: async () => Response.json({ keys: [] }) });
  for (const prefix of ['user:', 'user:*', '*']) await all(kv.keys(prefix));
  assert.equal(warn.mock.callCount(), 1);
  assert.match(warn.mock.calls[0].arguments[0], /"user:\*"/);
});
