// Against the real nodes that .ci/languages starts.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { ConditionFailedError, DELETE, Kvorum, Operation, RejectedError, SiblingsError } from 'kvorum';
import { LineSplitter } from '../src/responses.js';
import { all, connect, fillQuota, LONG, newKey, program, setting, until } from './support.js';

test('a value comes back with its type', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const bytes = [new Uint8Array(), new TextEncoder().encode('text'), Uint8Array.from({ length: 1 << 20 }, (_, at) => at)];
  for (const value of ['', '\uFEFFGrüße\u2028\n', ...bytes, 2n ** 63n, 2 ** 60, 1.5, true, null, { a: [-(2n ** 60n), null] }]) {
    const found = [(await kv.put(key, value)).value, await kv.get(key), (await all(kv.entries(key)))[0].value, await kv.take(key)];
    assert.deepEqual(found, Array(4).fill(value));
  }
  assert.deepEqual([await kv.get(key), await kv.take(key)], [undefined, undefined]);
});

test('large values keep their types and metadata in a shared request', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const [text, binary] = ['\uFEFFé\n\uFFFD'.repeat(3000), new Uint8Array(100_000).fill(0xff).fill(10, 7, 9)];
  const written = [
    await kv.put(`${key}a`, text, { ttl: 60_000 }),
    await kv.put(`${key}b`, binary, { contentType: 'text/csv' }),
    await kv.put(`${key}c`, 'small'),
    await kv.put(`${key}d`, new TextEncoder().encode(text)),
    await kv.put(`${key}e`, [text]),
    await kv.put(`${key}f`, binary),
  ];
  const splits = t.mock.method(LineSplitter.prototype, 'add').mock;
  const read = await Promise.all([...written, written[5]].map((entry) => kv.getEntry(entry.key)));
  /** @param {any} entry */
  const facts = ({ value, etag, expires, contentType }) => [value, etag, expires, contentType];
  assert.deepEqual(read.map(facts), [...written, written[5]].map(facts));
  assert.notEqual(read[5]?.value.buffer, read[6]?.value.buffer);
  assert(splits.calls.some(({ result }) => result?.some(({ value }) => value)), 'no value was detached');
});

test('any key works', async (t) => {
  const kv = connect(t);
  const keys = ['.', '..', 'a/../b', '/', '//x//', '100%', '%2E', 'a?b#c', 'a+b c', 'a\\b', 'Grüße 😀', 'line\nbreak\u2028', '\0'];
  for (const key of keys) {
    await kv.delete(key);
    const watch = await kv.watch(key, { exact: true });
    await kv.put(`${key}x`, 'other');
    await kv.put(key, key);
    const change = (await watch.next()).value;
    watch.close();
    assert.deepEqual([change?.key, change?.value, await kv.get(key), (await kv.keys(key).next()).value], Array(4).fill(key));
  }
});

test('bad input is refused before anything is written', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  /** @type {any[]} */
  const bad = [{ ifMatch: undefined }, { ifmatch: 'x' }, { ttl: 0 }, { ttl: 1, keepTtl: true }, { expires: new Date(NaN) }, 60];
  for (const options of bad) await assert.rejects(kv.put(key, 1, options), /TypeError|RangeError/);
  for (const value of [undefined, NaN, { a: new Map() }]) await assert.rejects(kv.put(key, value), TypeError);
  await assert.rejects(kv.add(key, 2 ** 53), RangeError);
  await assert.rejects(kv.watch('', { exact: true }), TypeError);
  for (const name of ['', 'x'.repeat(1025), '\uD800']) await assert.rejects(kv.put(name, 1), RejectedError);
  assert.equal(await kv.getEntry(key, { r: 'all' }), undefined);
});

test('conditions', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  assert.deepEqual([await kv.putIfAbsent(key, 1), await kv.putIfAbsent(key, 2)], [true, false]);
  const etag = (await kv.getEntry(key, { linearizable: true }))?.etag;
  assert.deepEqual([await kv.replace(key, etag, 3, { w: 3 }), await kv.remove(key, etag)], [true, false]);
  const failure = await kv.put(key, 4, { ifMatch: etag }).catch((thrown) => thrown);
  assert.deepEqual([await kv.get(key), await kv.remove(key, failure.etag)], [3, true]);
  await assert.rejects(kv.put(key, 5, { ifPresent: true }), ConditionFailedError);
});

test('expiry', async (t) => {
  const [kv, key, expires] = [connect(t), newKey(), new Date('2040-01-01')];
  assert.deepEqual([(await kv.put(key, 1, { expires })).expires, (await kv.put(key, 2, { keepTtl: true })).expires], [expires, expires]);
  assert(await kv.expire(key));
  assert.equal((await kv.getEntry(key))?.expires, undefined);
  assert(await kv.expire(key, { ttl: 100 }));
  await until(async () => await kv.get(key) === undefined);
  assert(!await kv.expire(key, { ttl: 60_000 }));
});

test('counters are exact and bounded', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const sums = await Promise.all(Array.from({ length: 100 }, () => kv.add(key)));
  assert.deepEqual(new Set(sums), new Set(Array.from({ length: 100 }, (_, at) => at + 1)));
  assert.equal(await kv.add(key, 2n ** 63n - 102n), 2n ** 63n - 2n);
  await assert.rejects(kv.add(key, 1, { max: 2n ** 63n - 2n }), { name: 'ConditionFailedError', value: 2n ** 63n - 2n });
  await assert.rejects(kv.add(key, 2), { code: 'overflow' });
});

test('a write beyond its quota is reported as refused', async (t) => {
  const kv = connect(t);
  await fillQuota(kv);
  await assert.rejects(kv.add(`full:${newKey()}`), { name: 'RejectedError', code: 'quota_exceeded', message: /quota/, requestId: /./ });
});

test('update keeps the expiry and type, and retries a conflict', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const { expires } = await kv.put(key, 'a', { ttl: 600_000 });
  assert.equal(await kv.update(key, async (old) => {
    if (old === 'a') await kv.put(key, 'b', { keepTtl: true, contentType: 'text/html' });
    return `${old}!`;
  }), 'b!');
  const entry = await kv.getEntry(key);
  assert.deepEqual([entry?.value, entry?.expires, entry?.contentType], ['b!', expires, 'text/html']);
  await assert.rejects(kv.update(key, () => {}), TypeError);
  await kv.update(key, (old) => old);
  assert.equal((await kv.getEntry(key))?.etag, entry?.etag);
  await kv.update(key, () => DELETE);
  await Promise.all(Array.from({ length: 30 }, () => kv.update(key, (list = []) => [...list, list.length])));
  assert.deepEqual(await kv.get(key), [...Array(30).keys()]);
});

test('a large batch, and a list of several pages', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const names = Array.from({ length: 1100 }, (_, number) => `${key}${1000 + number}`);
  assert((await kv.batch(names.map((name) => Operation.put(name, name)))).every((outcome) => outcome.succeeded));
  assert.deepEqual(await all(kv.keys(key)), names);
  assert.deepEqual((await all(kv.entries(key, { after: names[5] }))).map((entry) => entry.value), names.slice(6));
  const outcomes = await kv.batch([Operation.add(key, 2), Operation.add(names[0]), Operation.take(key), Operation.get(key)]);
  assert.deepEqual(outcomes.map((outcome) => outcome.failure?.code ?? outcome.entry?.value), [2, 'not_a_number', 2, undefined]);
});

test('the time until a bucket is full is rounded up to milliseconds', async (t) => {
  const kv = connect(t);
  const limits = [{ rate: 3, per: 1000 }, { rate: 3, per: 1000, cost: 0 }, { rate: 1, per: 71 }, { rate: 1e15, per: 86_400_000 }];
  const outcomes = await kv.batch(limits.map((limit) => Operation.rateLimit(newKey(), limit)));
  assert.deepEqual(outcomes.map(({ decision }) => decision.resetAfter), [334, 0, 71, 1]);
});

test('an add with ifPresent creates no key', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  await assert.rejects(kv.add(key, 1, { ifPresent: true }), { code: 'precondition_failed' });
  assert.deepEqual([await kv.add(key), await kv.add(key, 2, { ifPresent: true })], [1, 3]);
});

test('the refusal of a rate limit is a decision', async (t) => {
  const [kv, key, limit] = [connect(t), newKey(), { rate: 1, per: 3_600_000, burst: 3 }];
  assert.deepEqual(await kv.rateLimit(key, { ...limit, cost: 2 }), { allowed: true, remaining: 1, retryAfter: 0, resetAfter: 7_200_000 });
  const { allowed, remaining, retryAfter, resetAfter } = await kv.rateLimit(key, { ...limit, cost: 2 });
  assert(!allowed && remaining === 1 && retryAfter > 1_800_000 && retryAfter <= 3_600_000);
  assert.equal(resetAfter, retryAfter + 3_600_000);
  const call = Operation.rateLimit(key, limit);
  const [first, second, , third] = await kv.batch([call, call, Operation.put(key, 7), call]);
  assert.deepEqual([first.decision.allowed, second.succeeded, second.decision.allowed], [true, true, false]);
  assert.throws(() => third.decision, { code: 'not_a_rate_limit' });
  await assert.rejects(kv.rateLimit(key, { ...limit, cost: 4 }), RejectedError);
  await assert.rejects(kv.rateLimit(key, { ...limit, cost: NaN }), RangeError);
});

test('a watch resumes from an id', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const since = (await (await kv.watch(key, { allEvents: true })).next()).value?.id;
  await kv.put(key, 1);
  assert.equal((await (await kv.watch(key, { since })).next()).value?.value, 1);
});

test('a lock excludes others, renews itself and tells of its loss', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const first = await kv.lock(key, { lease: 6000, holder: 'me' });
  const [millis, counter] = (await kv.getEntry(`lock:${key}`))?.timestamp?.split('.').map(BigInt) ?? [];
  assert(first.token > 2n ** 53n && first.token <= millis * 65536n + counter);
  await until(async () => (await kv.get(`lock:${key}`)).renewed);
  assert(first.isHeld() && !await kv.tryLock(key));
  await assert.rejects(kv.lock(key, { maxWait: 50 }), { name: 'LockHeldError', message: /held by me/ });
  await assert.rejects(kv.lock(key, { signal: AbortSignal.timeout(50), maxWait: Infinity }), { name: 'TimeoutError' });
  await kv.delete(`lock:${key}`);
  await until(() => first.signal.aborted);
  assert.match(await first.lost(), /no longer exists/);
  const second = await kv.lock(key, { atLeast: 600_000 });
  assert(second.token > first.token && !first.isHeld());
  await assert.rejects(first.close(), { name: 'LockLostError' });
  assert(second.isHeld() && !await kv.tryLock(key));
  await second.close();
  await assert.rejects(kv.lock(key, { maxWait: 0 }), /minimum hold time/);
  assert(!second.signal.aborted);
});

test('a detached lock is attached ahead of its waiters', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const former = await kv.lock(key);
  const secret = await former.detach(600_000);
  const waiter = kv.lock(key, { maxWait: LONG });
  const [lock, ...others] = (await Promise.all([1, 2, 3, 4].map(() => kv.attachLock(key, secret)))).filter(Boolean);
  assert(lock && others.length === 0);
  await lock.close();
  assert(former.token < lock.token && lock.token < (await waiter).token);
});

test('a block fails if its lock was deleted before any renewal could notice', async (t) => {
  const kv = connect(t);
  for (const atLeast of [0, 60_000]) {
    const key = newKey();
    await assert.rejects(kv.withLock(key, () => kv.delete(`lock:${key}`), { atLeast }), { code: 'lock_lost' });
  }
});

test('a paused holder knows of its loss at once', async (t) => {
  const key = newKey();
  const holder = program(`const lock = await kv.lock(key, { lease: 1000, margin: 100 });
    console.log();
    process.stdin.once('data', async () => console.log(lock.isHeld(), await lock.lost()));`, key);
  await once(holder.stdout, 'readable');
  holder.kill('SIGSTOP');
  holder.stdin.end('\n');
  await connect(t).lock(key, { maxWait: LONG }).finally(() => holder.kill('SIGCONT'));
  assert.match(await text(holder.stdout), /^false The lease was not renewed/m);
});

for (const [what, code] of [
  ['an open lock', 'await kv.put(key, 1); await kv.lock(key);'],
  ['a closed client', 'await kv.mirror(key); const watch = await kv.watch(key); await kv.close(); for await (const _ of watch);'],
  ['a watch that was left', 'await kv.put(key, 1); for await (const _ of kv.watch(key, { state: true })) break;'],
]) {
  test(`${what} does not keep the process alive`, async () => {
    assert.deepEqual(await once(program(code, newKey()), 'exit'), [0, null]);
  });
}

async function countQueued() {
  const pages = await Promise.all(setting('TEST_NODES').split(' ').map(async (url) => (await fetch(`${url}/metrics`)).text()));
  return pages.reduce((sum, page) => sum + Number(/^kvorum_inserts_waiting\S* (\S+)/m.exec(page)?.[1]), 0);
}

test('clients get a lock in order of arrival, but not one that was aborted', async (t) => {
  const [kv, key, leaving] = [connect(t), newKey(), new AbortController()];
  const holder = await kv.lock(key);
  /** @type {number[]} */
  const served = [];
  const waiters = [];
  for (const number of [0, 1, 2, 3]) {
    const options = { maxWait: LONG, signal: number === 1 ? leaving.signal : undefined };
    // tryLock() begins with the long wait of a reservation, so the waiter stays in the queue.
    waiters.push(connect(t).tryLock(key, options).then((lock) => {
      served.push(number);
      return lock?.close();
    }));
    await until(async () => await countQueued() === number + 1);
  }
  const ended = Promise.allSettled(waiters);
  leaving.abort();
  await holder.close();
  await ended;
  assert.deepEqual(served, [0, 2, 3]);
});

test('closing loses the open locks, and refuses further calls', async (t) => {
  const [kv, key] = [connect(t), newKey()];
  const [lock, mirror, put] = [await kv.lock(key), await kv.mirror(key), kv.put(key, 1)];
  await kv.close();
  assert.deepEqual([await lock.lost(), mirror.status().hasEnded, (await put).value], ['The lock\'s client was closed', true, 1]);
  await assert.rejects(kv.get(key), { code: 'closed' });
});

test('siblings are merged with their context', async (t) => {
  const [kv, key] = [connect(t, setting('TEST_SIBLINGS')), newKey()];
  await kv.put(key, 'a');
  await kv.put(key, 'b');
  await assert.rejects(kv.get(key), SiblingsError);
  const entry = await kv.getEntry(key);
  assert.deepEqual(entry?.siblings.sort(), ['a', 'b']);
  await kv.put(key, 'ab', { context: entry?.context });
  assert.equal(await kv.get(key), 'ab');
});

test('TLS, tokens and certificates', async (t) => {
  const [node, files, key] = [setting('TEST_SECURED'), setting('TEST_FILES'), newKey()];
  const authorities = `${files}/ca.pem`;
  const app = connect(t, node, { authorities, tokenFile: `${files}/token` });
  assert.deepEqual([await app.add(`app/${key}`), (await app.mirror(`app/${key}`)).get(`app/${key}`)], [1, 1]);
  await assert.rejects(app.put(key, 1), { code: 'forbidden' });
  await assert.rejects(app.watch(key), { code: 'forbidden' });
  for (const list of [app.keys(), app.entries('ap')]) await assert.rejects(list.next(), { code: 'forbidden', message: /readableOnly/ });
  assert.deepEqual(await all(app.keys('', { readableOnly: true })), await all(app.keys('app/')));
  const shop = connect(t, node, { authorities, certificate: [`${files}/client-shop.pem`, `${files}/client-shop-key.pem`] });
  assert.equal(await shop.add(key), 1);
  const stranger = connect(t, node, { authorities, token: 'wrong' });
  await assert.rejects(stranger.put(key, 1), { name: 'RejectedError', code: 'unauthenticated' });
  await assert.rejects(stranger.mirror(key), { code: 'unauthenticated' });
  await assert.rejects(connect(t, `https://${node}`).put(key, 1), { name: 'UnavailableError', message: /certificate/ });
  assert.throws(() => new Kvorum(node, { authorities: `${files}/token` }), /PEM/);
});

test('a web page uses the client without a bundler, and queues for a lock', async (t) => {
  const [kv, key, origin] = [connect(t), newKey(), new URL(setting('TEST_PAGE'))];
  await fillQuota(kv);
  const lock = await kv.lock(key, { lease: 2 * LONG });
  // The first endpoint is the page's own server, which is no node.
  const page = `<script type="module">
    import { Kvorum } from '/src/index.js';
    const kv = new Kvorum(['${origin}', '${setting('TEST_NODES')}'], { timeout: ${LONG} });
    const watch = await kv.watch('${key}');
    await kv.withLock('${key}', () => kv.add('${key}sum', 2n ** 60n), { maxWait: ${LONG} });
    const sum = (await watch.next()).value.value;
    await kv.put('${key}refusal', await kv.put('full:${key}', 'x').then(() => 'none', (failure) => failure.cause.code));
    await kv.put('${key}seen', sum + 1n);
  </script>`;
  const server = createServer(async ({ url = '' }, response) => {
    if (url === '/') return response.writeHead(200, { 'Content-Type': 'text/html' }).end(page);
    if (!/^\/src\/\w+\.js$/.test(url)) return response.writeHead(404).end();
    response.writeHead(200, { 'Content-Type': 'text/javascript' }).end(await readFile(new URL(`..${url}`, import.meta.url)));
  }).listen(Number(origin.port), '127.0.0.1');
  const profile = await mkdtemp(`${tmpdir()}/kvorum-`);
  const browser = spawn(process.env.CHROMIUM ?? 'chromium', ['--headless', '--no-sandbox', '--disable-background-networking',
    '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost', `--user-data-dir=${profile}`, origin.href], { stdio: 'ignore' });
  t.after(async () => {
    server.close().closeAllConnections();
    if (browser.kill()) await once(browser, 'exit');
    await rm(profile, { recursive: true, maxRetries: 10 });
  });
  await until(countQueued);
  await lock.close();
  await until(async () => await kv.get(`${key}seen`) === 2n ** 60n + 1n);
  assert.equal(await kv.get(`${key}refusal`), 'quota_exceeded');
});
