// Event streams, against mock nodes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { UnavailableError } from 'kvorum';
import { Endpoint } from '../src/endpoints.js';
import { EventParser } from '../src/watch.js';
import { all, connect, event, mock, problem, stopClock, until } from './support.js';

const TEXT = 'Grüße \u0085 \u2028 \u2029 😀';
const put = (/** @type {string} */ key, /** @type {unknown} */ value = 1) => event('put', { key, value, etag: `${key}${value}` });

test('events are split only at line ends, wherever the stream is cut', () => {
  const expected = [{ name: 'put', data: `{"value":"${TEXT}"}\n`, id: undefined }, { name: 'synced', data: '{}\n', id: '7' }];
  for (const lineEnd of ['\n', '\r\n', '\r']) {
    const stream = `: hello\nretry: 1000\n\n${event('put', { value: TEXT })}${event('synced', {}, '7')}`.replaceAll('\n', lineEnd);
    for (let cut = 1; cut < stream.length; cut++) {
      const parser = new EventParser(1000);
      assert.deepEqual([...parser.add(stream.slice(0, cut)), ...parser.add(stream.slice(cut))], expected);
    }
  }
});

test('a character may be cut between two pieces of a stream', async (t) => {
  const bytes = [...Buffer.from(event('synced', {}, '7') + put('a', TEXT))];
  const body = new ReadableStream({ start: (controller) => bytes.forEach((byte) => controller.enqueue(Uint8Array.of(byte))) });
  const fetch = async () => new Response(body, { headers: { 'Content-Type': 'text/event-stream' } });
  const watch = await connect(t, 'localhost', { fetch }).watch();
  assert.equal((await watch.next()).value?.value, TEXT);
});

test('an event has a limit', () => {
  assert.throws(() => [...new EventParser(10).add('data: 1234\ndata: 123')], /maxAnswerBytes/);
});

test('a watch resumes from its last id after half an event and a proxy\'s error', async (t) => {
  const [one, two, three] = [await mock(t), await mock(t), await mock(t)];
  one.stream = [event('synced', {}, '7'), event('unknown'), put('a', TEXT), put('half').slice(0, -1), null];
  two.stream = 502;
  three.stream = [event('delete', { key: 'a' }), event('resync', {}, '8'), event('synced', {}, '9'), event('synced', {}, '10'), put('b')];
  const events = [];
  for await (const { type, key, value } of connect(t, [one, two, three]).watch('a b/')) {
    events.push([type, key, value].join());
    if (key === 'b') break;
  }
  assert.deepEqual(events, [`put,a,${TEXT}`, 'delete,a,', 'resync,,', 'synced,,', 'put,b,1']);
  assert.deepEqual(three.watches, [['/kv?prefix=a%20b%2F&watch=true&values=true', '7']]);
});

test('a watch that cannot begin fails', async (t) => {
  const node = await mock(t);
  node.end();
  await assert.rejects(connect(t, [node]).watch('', { timeout: 200 }), UnavailableError);
});

test('a watch waits at a node for as long as it reports progress', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const pieces = [...Array(7).fill(event('stale', problem(503, 'overloaded')) + event('loading', { keys: 1 })), event('synced', {}, '7')];
  const body = new ReadableStream({
    pull(controller) {
      t.mock.timers.tick(40);
      if (pieces.length) controller.enqueue(Buffer.from(pieces.shift()));
    },
  }, { highWaterMark: 0 });
  const fetch = t.mock.fn(async () => new Response(body, { headers: { 'Content-Type': 'text/event-stream' } }));
  const watch = await connect(t, 'localhost', { fetch }).watch('', { timeout: 100, allEvents: true });
  assert.deepEqual([(await watch.next()).value?.type, fetch.mock.callCount()], ['synced', 1]);
});

test('a watch ends quietly when it is closed, and with the reason when it is aborted', async (t) => {
  const [node, abort] = [await mock(t), new AbortController()];
  node.stream = [event('synced', {}, '7')];
  const kv = connect(t, [node]);
  const [closed, aborted] = [await kv.watch(), await kv.watch('', { signal: abort.signal })];
  const ends = Promise.all([all(closed), assert.rejects(all(aborted), { name: 'AbortError' })]);
  closed.close();
  abort.abort();
  assert.deepEqual((await ends)[0], []);
});

test('a watch can be closed before it has begun', async (t) => {
  const watch = connect(t, [await mock(t)]).watch();
  watch.close();
  assert.deepEqual(await all(watch), []);
});

test('a mirror is not current while its events are queued behind a slow listener', async (t) => {
  const [node, pass, synced] = [await mock(t), stopClock(t), event('synced', {}, '1')];
  // Each change takes 5.2 seconds longer than the time between synced events, and the next two of those make up for 7.
  node.stream = [[synced, ...['a', 'b', 'c', 'd'].map((key) => put(key) + synced), synced, synced, put('end')].join('')];
  /** @type {unknown[]} */
  const news = [];
  await new Promise((resolve) => void connect(t, [node]).mirror('', {
    onChange: (key) => (key === 'end' ? resolve(key) : news.push(key) && pass(8700)),
    onStatus: ({ isCurrent }) => news.push(isCurrent),
  }));
  assert.deepEqual(news, ['a', 'b', 'c', false, 'd', true]);
});

test('changing what a mirror hands out does not change the mirror', async (t) => {
  const node = await mock(t);
  node.stream = [event('synced', {}, '1'), put('list', { items: [1] }), event('put', { key: 'bytes', valueBase64: 'AQ==', etag: 'e' })];
  const spoil = (/** @type {any} */ value) => (value.items ?? value).fill(0);
  const mirror = await connect(t, [node]).mirror('', { onChange: (_, entry) => spoil(entry?.value) });
  await until(() => mirror.size === 2);
  for (const [key, value] of mirror) [value, mirror.get(key), mirror.getEntry(key)?.siblings[0]].forEach(spoil);
  assert.deepEqual(Object.fromEntries(mirror), { list: { items: [1] }, bytes: Uint8Array.of(1) });
});

test('a mirror leaves a frozen node, and drops the keys that a resync does not name', async (t) => {
  const [one, two] = [await mock(t), await mock(t)];
  one.stream = [event('resync', {}, '1'), put('a'), put('b'), event('synced', {}, '2')];
  two.stream = [event('resync', {}, '3'), put('a'), put('c'), event('synced', {}, '4')];
  /** @type {string[]} */
  const news = [];
  const mirror = await connect(t, [one, two]).mirror('', {
    onChange: (key, entry) => news.push(`${key}=${entry?.value}`),
    onStatus: ({ isCurrent, reason }) => news.push(isCurrent ? 'current' : reason.replace(/.*: /, '')),
  });
  assert.deepEqual([Object.fromEntries(mirror), mirror.isCurrent()], [{ a: 1, b: 1 }, true]);
  // A synced watch does not wait for a probe to time out.
  const { endProbe } = Endpoint.prototype;
  t.mock.method(Endpoint.prototype, 'endProbe', /** @this {Endpoint} @param {{ isAnswered: boolean }} outcome */ function (outcome) {
    if (outcome.isAnswered) endProbe.call(this, outcome);
  });
  one.frozen = true;
  await until(() => news.includes('current'));
  mirror.close();
  assert.deepEqual(news, ['the node is unhealthy', 'c=1', 'b=undefined', 'current']);
  assert.deepEqual([Object.fromEntries(mirror), mirror.status().hasEnded], [{ a: 1, c: 1 }, true]);
});

test('a mirror ignores only the timestamp of a repeated ETag', async (t) => {
  const node = await mock(t);
  const writes = [{ value: 1 }, { value: 1 }, { value: 2 }, { valueBase64: 'AQ==' }, { valueBase64: 'AQ==' }, { valueBase64: 'Ag==' },
    { value: 'a' }, { value: 'a', contentType: 'text/csv' }, { value: 'a', contentType: 'text/csv', expires: '2030-01-01T00:00:00Z' }];
  const puts = writes.map((write, at) => event('put', { key: 'a', etag: 'e', timestamp: `${at}.00000`, ...write }));
  node.stream = [event('synced', {}, '1'), ...puts, put('end', 3)];
  /** @type {unknown[]} */
  const values = [];
  await connect(t, [node]).mirror('', { onChange: (_, entry) => values.push(entry?.value) });
  await until(() => values.includes(3));
  assert.deepEqual(values, [1, 2, Uint8Array.of(1), Uint8Array.of(2), 'a', 'a', 'a', 3]);
});

/** @param {import('kvorum').Mirror} mirror @param {string} code */
function assertUnreadable(mirror, code) {
  for (const read of [() => mirror.get('a'), () => mirror.has('a'), () => mirror.size, () => mirror.keys(), () => [...mirror.values()]]) {
    assert.throws(read, { name: 'RejectedError', code });
  }
}

test('a mirror outlives a failing listener, but serves nothing after a final failure', async (t) => {
  const [node, logged] = [await mock(t), t.mock.method(console, 'error', () => {})];
  t.mock.method(console, 'warn', () => {});
  node.stream = [event('synced', {}, '1'), put('a'), put('b'), event('error', problem(413, 'too_large'))];
  const mirror = await connect(t, [node]).mirror('', { onChange: () => assert.fail('on purpose') });
  await until(() => mirror.status().hasEnded);
  assert.deepEqual([logged.mock.callCount(), mirror.status().reason], [2, 'Refused as too_large']);
  assertUnreadable(mirror, 'too_large');
});

for (const [status, code] of /** @type {const} */ ([[401, 'unauthenticated'], [403, 'forbidden'], [429, 'too_many_failed_logins']])) {
  test(`a mirror that gets ${status} serves nothing until it has reconnected`, async (t) => {
    const [node, denial] = [await mock(t), event('error', problem(status, code))];
    node.stream = [event('synced', {}, '1'), put('a'), denial];
    const mirror = await connect(t, [node]).mirror();
    node.stream = [denial];
    await until(() => node.watches.length === 3);
    assertUnreadable(mirror, code);
    assert.deepEqual(mirror.status(), { isCurrent: false, hasEnded: false, reason: `Refused as ${code}` });
    node.stream = [put('a', 2), event('synced', {}, '2')];
    await until(() => mirror.isCurrent());
    assert.equal(mirror.get('a'), 2);
  });
}

test('a mirror stays readable while its token is refreshed, in an outage, and after an abort', async (t) => {
  const [node, abort] = [await mock(t), new AbortController()];
  node.stream = [put('a'), event('synced', {}, '1'), event('error', problem(401, 'unauthenticated'))];
  const mirror = await connect(t, [node]).mirror('', { signal: abort.signal });
  node.stream = 403;
  await until(() => node.watches.length === 3);
  assert.equal(mirror.get('a'), 1);
  abort.abort();
  await setImmediate();
  assert.equal(mirror.get('a'), 1);
});

test('a mirror has a limit', async (t) => {
  const node = await mock(t);
  node.stream = [event('resync', {}, '1'), put('a', 'x'.repeat(5000)), event('synced', {}, '2')];
  await assert.rejects(connect(t, [node]).mirror('', { maxBytes: 5000 }), /maxBytes/);
});

test('documents count towards the limit of a mirror, whatever their numbers', async (t) => {
  for (const number of ['1', '1e999', '9007199254740993', '9007199254740993,1e999']) {
    const node = await mock(t);
    node.stream = [put('a', ['NUMBER', 'x'.repeat(5000)]).replace('"NUMBER"', number), event('synced', {}, '1')];
    await assert.rejects(connect(t, [node]).mirror('', { maxBytes: 5000 }), /maxBytes/);
  }
});

test('an optional mirror begins empty in an outage, and fills afterwards', async (t) => {
  const node = await mock(t);
  node.stream = 502;
  const kv = connect(t, [node]);
  await assert.rejects(kv.mirror('', { timeout: 20 }), UnavailableError);
  /** @type {unknown[]} */
  const news = [];
  const mirror = await kv.mirror('', {
    optional: true,
    timeout: 20,
    onChange: (key) => news.push(key),
    onStatus: ({ isCurrent }) => news.push(isCurrent),
  });
  assert.deepEqual([mirror.size, mirror.isCurrent(), mirror.status().hasEnded], [0, false, false]);
  node.stream = [event('resync', {}, '1'), put('a', false), event('synced', {}, '2')];
  await until(() => mirror.isCurrent());
  assert.deepEqual([news, mirror.get('a')], [['a', true], false]);
});

test('an optional mirror shows no key until it has all', async (t) => {
  const node = await mock(t);
  node.stream = 502;
  /** @type {string[]} */
  const changed = [];
  const onChange = (/** @type {string} */ key) => changed.push(key);
  const mirror = await connect(t, [node]).mirror('', { optional: true, timeout: 20, onChange });
  node.stream = [event('resync', {}, '1'), put('a', 1), event('stale', problem(503, 'overloaded'))];
  await until(() => mirror.status().reason.includes('overloaded'));
  assert.deepEqual([mirror.size, mirror.get('a'), changed], [0, undefined, []]);
});

test('closing an optional mirror ends the reports of its first keys', async (t) => {
  const node = await mock(t);
  node.stream = 502;
  /** @type {string[]} */
  const changed = [];
  const onChange = (/** @type {string} */ key) => {
    changed.push(key);
    mirror.close();
  };
  const mirror = await connect(t, [node]).mirror('', { optional: true, timeout: 20, onChange });
  node.stream = [event('resync', {}, '1'), put('a', 1), put('b', 1), event('synced', {}, '2')];
  await until(() => mirror.status().hasEnded);
  assert.deepEqual(changed, ['a']);
});

test('an optional mirror still fails if it is refused', async (t) => {
  const node = await mock(t);
  node.stream = [event('error', problem(403, 'forbidden'))];
  await assert.rejects(connect(t, [node]).mirror('', { optional: true }), { code: 'forbidden' });
});
