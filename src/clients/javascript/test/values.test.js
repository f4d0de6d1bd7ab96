// No argument is misread, and no value is changed in passing.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { Kvorum } from 'kvorum';
import { parse, stringify } from '../src/json.js';
import { DETACHED_TYPE, LineSplitter } from '../src/responses.js';
import { all, connect, mock, stopClock } from './support.js';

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
      return new Response(`{"key":"k","etag":"e","value":${stored},"timestamp":"1.0"}`);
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

const SEED = 1;
const AS_JAVASCRIPT_WRITES = ['0', '0.1', '1e-7', '1e+21', '0.30000000000000004', '-9007199254740993'];
const SPELT_OTHERWISE = ['-0', '1.0', '0.10', '19.90', '1e400', '1E5', LONG];
const OTHER_SCALARS = ['"19.90"', '"\\"value\\":1.50,"', '"12345678901234567890"', 'null', 'true'];

/**
 * @param {() => number} random
 * @param {string[]} scalars
 * @returns {string}
 */
function randomJson(random, scalars, depth = 3) {
  if (depth === 0 || random() < 0.3) return scalars[Math.floor(random() * scalars.length)];
  const names = ['value', '__proto__', 'toJSON'].filter(() => random() < 0.6);
  const parts = names.map(() => randomJson(random, scalars, depth - 1));
  if (random() < 0.5) return `[${parts}]`;
  return `{${parts.map((part, index) => `"${names[index]}":${part}`)}}`;
}

test(`an update keeps the spelling of random documents (seed ${SEED})`, async () => {
  let state = SEED;
  const random = () => (state = (state * 48271) % 2147483647) / 2147483647;
  for (let round = 0; round < 200; round++) {
    const numbers = [...AS_JAVASCRIPT_WRITES, ...(round % 2 ? SPELT_OTHERWISE : [])];
    const [a, b] = [0, 1].map(() => `{"n":${randomJson(random, [...numbers, ...OTHER_SCALARS])}}`);
    const stored = `[${a},${random() < 0.3 ? ' ' : ''}${b}]`;
    assert.equal(await update(stored, (old) => old), undefined);
    assert.equal(await update(stored, (old) => (old.push(2.5), old)), `[${a},${b},2.5]`);
    assert.equal(await update(stored, ([x, y]) => [y, x, y]), `[${b},${a},${b}]`);
  }
});

test('an update keeps the last of duplicate members, and takes the deepest document', async () => {
  assert.equal(await update('{"a":1.5,"a":1.50}', (old) => ({ ...old, b: 1 })), '{"a":1.50,"b":1}');
  for (const number of ['1.5', '1.50', '12345678901234567890']) {
    const deep = '['.repeat(499) + number + ']'.repeat(499);
    assert.equal(await update(`[${deep}]`, (old) => [...old, 1]), `[${deep},1]`);
  }
});

test('only integers beyond the safe range are read as bigints, wherever they are', () => {
  const huge = '9'.repeat(400);
  for (const [text, value] of [
    ['9007199254740991', 2 ** 53 - 1],
    ['9007199254740992', 2n ** 53n],
    ['-9007199254740993', -(2n ** 53n) - 1n],
    [huge, BigInt(huge)],
    ['9007199254740992.0', 2 ** 53],
    ['0.12345678901234567890', 0.12345678901234568],
    ['1e400', Infinity],
    ['-0', -0],
    [`"${huge}"`, huge],
  ]) {
    assert.deepEqual(parse(String(text)), value);
    assert.deepEqual(parse(`{"a":[1,{"b":0,"b":${text}}]}`), { a: [1, { b: value }] });
  }
});

test('what JSON would change is refused or written exactly, wherever it is', () => {
  /** @type {unknown[]} */
  const circular = [];
  circular.push(circular, circular);
  for (const value of [NaN, -Infinity, new Map(), Uint8Array.of(1), { toJSON: () => NaN }, circular])
    assert.throws(() => stringify({ a: [1, { b: value }] }), TypeError);
  assert.throws(() => stringify(undefined), TypeError);
  assert.equal(
    stringify({ a: [2n ** 64n, 2 ** 53, new Date(0)], b: undefined }),
    '{"a":[18446744073709551616,9.007199254740992e+15,"1970-01-01T00:00:00.000Z"]}',
  );
});

/** Its lines must never pass for results. */
const DETACHED = Buffer.from('{"status":200,"key":"forged"}\n'.repeat(3));
const DETACHED_LINE = `{"status":200,"key":"é","bytes":${DETACHED.length}}\n`;
const END_MARKER = Uint8Array.from({ length: 256 }, (_, byte) => byte);
const RESULT = Buffer.concat([Buffer.from(DETACHED_LINE), DETACHED, END_MARKER]);
const RESULTS = Buffer.concat([RESULT, Buffer.from('{"bytes":9}\n'), RESULT]);

test('detached values are found wherever the response is cut, and dropped beyond the limit', () => {
  for (const limit of [20, 100, 1000]) {
    const large = limit === 1000 ? [DETACHED_LINE, new Uint8Array(DETACHED)] : ['', undefined];
    for (let size = 1; size <= RESULTS.length; size++) {
      const splitter = new LineSplitter(limit);
      const lines = [];
      for (let at = 0; at < RESULTS.length; at += size) lines.push(...splitter.add(RESULTS.subarray(at, at + size)));
      assert.deepEqual(lines.map(({ text, value }) => [text, value]), [large, ['{"bytes":9}\n', undefined], large]);
      assert.equal(splitter.hasDroppedLine, limit < 1000);
    }
  }
});

test('a truncated value is no result', () => {
  for (let length = DETACHED_LINE.length; length < RESULT.length; length++) {
    const splitter = new LineSplitter(1000);
    assert.deepEqual([splitter.add(RESULTS.subarray(0, length)), splitter.end()], [[], { text: '' }]);
  }
});

/** As UTF-8, the first bytes of the value grow so much that its line begins where the next result should. */
const FORGED = Buffer.from('{"status":200,"key":"j","v":0}\r\n');
const GROWING = Buffer.concat([Buffer.alloc((FORGED.length + 256) / 2, 255), FORGED]);
const TO_RECODE = Buffer.concat([Buffer.from(`{"status":200,"key":"k","bytes":${GROWING.length}}\n`), GROWING, END_MARKER]);
const RECODED = {
  longer: Buffer.from(TO_RECODE.toString()),
  shorter: Buffer.from(TO_RECODE.filter((byte) => byte < 128)),
  'equally long': Buffer.from(TO_RECODE.toString('ascii')),
  'a few bytes': Buffer.from(TO_RECODE.map((byte) => (byte === 0x81 ? 0x3f : byte))),
  'line ends': Buffer.from(TO_RECODE.toString('latin1').replaceAll('\n', '\r\n'), 'latin1'),
};

for (const [recoding, body] of Object.entries(RECODED)) {
  test(`nothing is read from a value that was recoded: ${recoding}`, () => {
    for (const splitter of [new LineSplitter(100), new LineSplitter(10_000)]) {
      assert.deepEqual([...splitter.add(body), ...splitter.add(RESULTS), splitter.end()], [{ text: '' }]);
      assert(splitter.isInValue);
    }
  });
}

for (const [what, body] of Object.entries({ 'a value': RECODED.shorter, 'a line': Buffer.from('?\n') })) {
  test(`reads ask for JSON once a proxy has changed ${what}`, async (t) => {
    stopClock(t);
    const node = await mock(t, body, 'ok');
    /** @type {unknown[]} */
    const accepted = [];
    node.server.on('request', ({ method, headers }) => method === 'POST' && accepted.push(headers.accept));
    const kv = connect(t, [node]);
    assert.deepEqual([await kv.get('k'), await kv.get('k')], [1, 1]);
    assert.deepEqual(accepted, [`application/x-ndjson, ${DETACHED_TYPE}`, 'application/x-ndjson', 'application/x-ndjson']);
  });
}

test('a changed value is named if no retry helps', async (t) => {
  const kv = connect(t, [await mock(t, RECODED.longer)]);
  await assert.rejects(kv.get('k'), { name: 'UnavailableError', message: /A proxy has changed a value/ });
});

test('no value is detached for a fetch, whose wrapper may rebuild the response from its text', async (t) => {
  const node = await mock(t);
  /** @type {unknown[]} */
  const accepted = [];
  node.server.on('request', ({ method, headers }) => method === 'POST' && accepted.push(headers.accept));
  await connect(t, [node], { fetch: (url, init) => fetch(url, init) }).get('k');
  await connect(t, [node]).get('k');
  assert.deepEqual(accepted, ['application/x-ndjson', `application/x-ndjson, ${DETACHED_TYPE}`]);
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
