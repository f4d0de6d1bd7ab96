// The store for express-rate-limit, against real nodes. .ci/languages runs a copy of this file from the repository's root.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { KvorumRateLimitStore } from 'kvorum/express-rate-limit';
import { all, connect, mock, newKey, problem, setting, until } from '../support.js';

/** @import { TestContext } from 'node:test' */

const HOUR = 3_600_000;

/** Returns a function that asks the application to respond with a status. @param {TestContext} t @param {import('express').Express} app */
async function serve(t, app) {
  const server = app.set('env', 'test').get('/:status', (req, res) => res.sendStatus(Number(req.params.status))).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return (status = 200) => fetch(`http://127.0.0.1:${port}/${status}`);
}

/** @param {import('kvorum').Kvorum} kv @param {string} prefix */
function storeOf(kv, prefix, windowMs = HOUR, Store = KvorumRateLimitStore) {
  const store = new Store(kv, { prefix });
  store.init({ windowMs });
  return store;
}

test("the manual's sample admits ten requests, and says when to come back", async (t) => {
  const [, sample] = /```js\n(.*?)```/s.exec(await readFile('src/docs/develop/adapters.md', 'utf8')) ?? assert.fail();
  const file = new URL('rate-limit-sample.js', import.meta.url);
  await writeFile(file, `${sample.replace(/localhost:8080[^']*/, setting('TEST_NODES')).replace('shop-limit:', newKey())}export { app, kv };`);
  const { app, kv } = await import(file.href);
  t.after(() => kv.close());
  const request = await serve(t, app);
  for (let left = 9; left >= 0; left--) assert.equal((await request()).headers.get('X-RateLimit-Remaining'), String(left));
  const { status, headers } = await request();
  assert(status === 429 && Math.abs(Number(headers.get('Retry-After')) - 3600) < 120);
});

test('a count is one hashed key, whose window begins with its first request', async (t) => {
  const [kv, prefix] = [connect(t), newKey()];
  const store = storeOf(kv, prefix);
  assert.equal(await store.get('10.0.0.7'), undefined);
  const { totalHits, resetTime } = await store.increment('10.0.0.7');
  const [{ key, expires }, ...others] = await all(kv.entries(prefix));
  assert.deepEqual([totalHits, resetTime, others], [1, expires, []]);
  assert.match(key.slice(prefix.length), /^[0-9a-f]{64}$/);
  const commonJs = storeOf(kv, prefix, HOUR, createRequire(import.meta.url)('kvorum/express-rate-limit').KvorumRateLimitStore);
  assert.deepEqual([await commonJs.increment('10.0.0.7'), await store.get('10.0.0.7')], Array(2).fill({ totalHits: 2, resetTime }));
  await kv.expire(key, { expires: new Date(0) });
  assert.equal((await store.increment('10.0.0.7')).totalHits, 1);
});

test('a refund creates no key, and never goes below zero', async (t) => {
  const [kv, prefix] = [connect(t), newKey()];
  const store = storeOf(kv, prefix);
  await store.decrement('ada');
  assert.deepEqual(await all(kv.keys(prefix)), []);
  const { resetTime } = await store.increment('ada');
  await Promise.all([store.decrement('ada'), store.decrement('ada')]);
  assert.deepEqual(await store.get('ada'), { totalHits: 0, resetTime });
});

test('skipSuccessfulRequests counts only the failures', async (t) => {
  const store = new KvorumRateLimitStore(connect(t), { prefix: newKey() });
  const request = await serve(t, express().use(rateLimit({ store, limit: 1, windowMs: HOUR, skipSuccessfulRequests: true, keyGenerator: () => 'ada' })));
  await request();
  await until(async () => (await store.get('ada'))?.totalHits === 0);
  assert.deepEqual([(await request(401)).status, (await request(401)).status], [401, 429]);
});

test('other windows and longer prefixes have their own counts, and resets leave them alone', async (t) => {
  const [kv, prefix] = [connect(t), newKey()];
  const [store, daily, neighbour] = [storeOf(kv, prefix), storeOf(kv, prefix, 24 * HOUR), storeOf(kv, `${prefix}admin:`)];
  for (const each of [store, daily, neighbour]) assert.equal((await each.increment('ada')).totalHits, 1);
  await store.increment('alan');
  await store.resetKey('ada');
  assert.deepEqual([await store.get('ada'), (await store.get('alan'))?.totalHits], [undefined, 1]);
  await store.resetAll();
  assert.deepEqual([await store.get('alan'), (await neighbour.get('ada'))?.totalHits], [undefined, 1]);
});

test("an outage or a refusal is the server's error, and never a fresh count", async (t) => {
  for (const kv of [connect(t, [await mock(t, 404)], { timeout: 100 }), connect(t, [await mock(t, problem(401, 'unauthenticated'))])]) {
    const store = new KvorumRateLimitStore(kv);
    const request = await serve(t, express().use(rateLimit({ store })));
    assert.equal((await request()).status, 500);
    for (const method of /** @type {const} */ (['get', 'decrement', 'resetKey'])) await assert.rejects(store[method]('ada'), { status: 500 });
  }
});

test('the entry point needs neither framework, by import or by require', async (t) => {
  const cwd = await mkdtemp(`${tmpdir()}/kvorum-`);
  t.after(() => rm(cwd, { recursive: true }));
  await cp(new URL('../..', import.meta.url), `${cwd}/node_modules/kvorum`, { recursive: true });
  const program = `const entry = 'kvorum/express-rate-limit';
    import(entry).then((module) => console.log(module.KvorumRateLimitStore.name, require(entry).KvorumRateLimitStore.name))`;
  assert.equal(String(execFileSync(process.execPath, ['--eval', program], { cwd })), 'KvorumRateLimitStore KvorumRateLimitStore\n');
});

test('wrong arguments are refused', async (t) => {
  const [kv, Store] = [connect(t), /** @type {any} */ (KvorumRateLimitStore)];
  assert.throws(() => new Store({ sendCommand() {} }), /must be a client.*new KvorumRateLimitStore/);
  assert.throws(() => new Store(kv, { windowMs: 1 }), /Unknown option "windowMs"/);
  await assert.rejects(new Store(kv).increment('ada'), /windowMs that rateLimit\(\) gives its store must be a number/);
});
