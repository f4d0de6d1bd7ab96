// The session store inside Express, against real nodes. .ci/languages runs a copy of this file from the repository's root.
// A request overlaps with those that its own handler makes, so no timing is involved.

import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { inspect } from 'node:util';
import express from 'express';
import session from 'express-session';
import { KvorumError, RejectedError } from 'kvorum';
import { KvorumStore } from 'kvorum/express';
import { all, connect, LONG, mock, newKey, problem, setting } from '../support.js';

/** @import { TestContext } from 'node:test' */
/** @typedef {(req: any, res: any) => unknown} Handler */

const [MINUTE, HOUR, DAY] = [60_000, 3_600_000, 86_400_000];

/** Awaits a method that takes a callback. @param {any} target @param {string} method @param {unknown[]} args @returns {Promise<any>} */
const call = (target, method, ...args) => new Promise((resolve, reject) => {
  target[method](...args, (/** @type {unknown} */ error, /** @type {unknown} */ result) => (error ? reject(error) : resolve(result)));
});

/** @param {any} session */
const dataOf = (session) => Object.fromEntries(Object.entries(session ?? {}).filter(([name]) => name !== 'cookie'));

/** @param {object} data @returns {Handler} */
const put = (data) => (req) => Object.assign(req.session, data);

/** @param {TestContext} t @param {import('express').Express} app */
async function listen(t, app) {
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  return `http://127.0.0.1:${port}`;
}

/**
 * Returns a function that has the application run a handler. Its result has the session's data, and the browser's next cookie.
 * @param {TestContext} t @param {import('express').Express} app
 */
async function serve(t, app) {
  /** @type {Handler[]} */
  const handlers = [];
  app.set('env', 'test').get('/:handler', async (req, res) => {
    await handlers[Number(req.params.handler)](req, res);
    res.json(dataOf(req.session));
  });
  const url = await listen(t, app);
  return async (cookie = '', /** @type {Handler} */ handler = () => {}) => {
    const response = await fetch(`${url}/${handlers.push(handler) - 1}`, { headers: { cookie } });
    const body = await response.text();
    if (!response.ok) throw new Error(`${response.status}: ${body}`);
    return { data: JSON.parse(body), cookie: response.headers.getSetCookie()[0]?.split(';')[0] ?? cookie };
  };
}

/**
 * Starts two servers that share their sessions, and logs Ada in.
 * @param {TestContext} t @param {Partial<session.SessionOptions>} [options] @param {number} [ttl]
 */
async function shop(t, options = {}, ttl = undefined) {
  const prefix = newKey();
  const start = async () => {
    const kv = connect(t);
    const store = new KvorumStore(kv, { prefix, ttl });
    const sessions = session({ store, secret: 'secret', resave: false, saveUninitialized: false, cookie: { maxAge: HOUR }, ...options });
    return { kv, store, request: await serve(t, express().use(sessions)) };
  };
  const [{ kv, store, request }, { request: elsewhere }] = [await start(), await start()];
  let id = '';
  const { cookie } = await request('', (req) => ([req.session.user, id] = ['ada', req.sessionID]));
  const key = prefix + createHash('sha256').update(id).digest('hex');
  const minutesLeft = async () => (Number((await kv.getEntry(key))?.expires) - Date.now()) / MINUTE;
  /** @param {number} minutes */
  const assertLasts = async (minutes) => {
    const left = await minutesLeft();
    assert(left > minutes && left <= minutes + 1.1, `${left} minutes are left`);
  };
  return { kv, store, request, elsewhere, cookie, id, key, prefix, assertLasts };
}

test("the manual's sample shares a session, and CommonJS has the store too", async (t) => {
  const [, sample] = /```js\n(.*?)```/s.exec(await readFile('src/docs/develop/sessions.md', 'utf8')) ?? assert.fail();
  const file = new URL('sample.js', import.meta.url);
  await writeFile(file, `${sample.replace(/localhost:8080[^']*/, setting('TEST_NODES'))}export { app, kv };`);
  process.env.SESSION_SECRET = 'secret';
  const { app, kv } = await import(file.href);
  t.after(() => kv.close());
  const request = await serve(t, app);
  let id = '';
  const { cookie } = await request('', (req) => ([req.session.user, id] = ['ada', req.sessionID]));
  assert.deepEqual((await request(cookie)).data, { user: 'ada' });

  const store = new (createRequire(import.meta.url)('kvorum/express').KvorumStore)(kv, { prefix: 'shop-session:' });
  await store.set(id, { user: 'alan', cookie: {} });
  assert.deepEqual((await request(cookie)).data, { user: 'alan' });
});

test('the store keeps the contract of express-session, and leaves longer prefixes alone', async (t) => {
  const [kv, prefix] = [connect(t), newKey()];
  const [store, neighbour] = [new KvorumStore(kv, { prefix }), new KvorumStore(kv, { prefix: `${prefix}admin:` })];
  const [ada, alan] = [{ user: 'ada', cut: '\ud83d', large: 2 ** 60, cookie: {} }, { name: 'alan', cookie: {} }];
  assert(store instanceof EventEmitter);
  await call(neighbour, 'set', 'a', alan);
  await call(store, 'touch', 'a', ada);
  await call(store, 'destroy', 'a');
  assert.equal(await call(store, 'get', 'a'), null);
  for (const each of [ada, alan, ada]) {
    await call(store, 'set', 'a', each);
    assert.deepEqual(await call(store, 'get', 'a'), each);
  }
  await call(store, 'destroy', 'a');
  await call(store, 'set', 'a', ada);
  await call(store, 'set', 'b', alan);
  await call(store, 'touch', 'b', { ...ada, cookie: { expires: new Date(Date.now() + HOUR) } });
  await call(store, 'set', 'expired', { cookie: { expires: new Date(Date.now() - 1) } });
  const hashed = (/** @type {string} */ id) => `sha256:${createHash('sha256').update(id).digest('hex')}`;
  const listed = [{ ...ada, id: hashed('a') }, { ...alan, id: hashed('b') }];
  assert.deepEqual(new Set((await call(store, 'all')).map(dataOf)), new Set(listed.map(dataOf)));
  assert.equal(await call(store, 'get', hashed('a')), null);
  await assert.rejects(call(store, 'set', hashed('a'), alan), /only destroy\(\) accepts/);
  assert.equal(await call(store, 'length'), 2);
  await call(store, 'clear');
  assert.deepEqual([await store.length(), await neighbour.length()], [0, 1]);
});

test('a session is one key that holds its JSON, and not its id', async (t) => {
  const { kv, id, key, prefix } = await shop(t);
  const [entry, ...others] = await all(kv.entries(prefix));
  assert.deepEqual([entry.key, dataOf(JSON.parse(entry.value)), others], [key, { user: 'ada' }, []]);
  assert(!JSON.stringify(entry).includes(id));
});

/** @type {Record<string, Handler>} */
const BEFORE_A_LOGOUT = {
  'has changed nothing yet': () => {},
  'has saved twice': async (req) => {
    for (req.session.step of [1, 2]) await call(req.session, 'save');
  },
  'has reloaded': (req) => call(req.session, 'reload'),
};
for (const [situation, begin] of Object.entries(BEFORE_A_LOGOUT)) {
  for (const ending of ['destroy', 'regenerate']) {
    test(`a slow request that ${situation} does not undo ${ending}()`, async (t) => {
      const { kv, request, elsewhere, cookie, key } = await shop(t);
      await request(cookie, async (req, res) => {
        await begin(req, res);
        await elsewhere(cookie, (other) => call(other.session, ending));
        req.session.cart = 'tea';
        await call(req.session, 'save');
        req.session.cart = 'coffee';
      });
      assert.equal(await kv.get(key), undefined);
    });
  }
}

test('a new session that was saved and then destroyed stays destroyed', async (t) => {
  const { store, request } = await shop(t);
  const { cookie } = await request('', async (req) => {
    await call(req.session, 'regenerate');
    req.session.user = 'alan';
    req.session.save();
    await store.destroy(req.sessionID);
    req.session.cart = 'tea';
  });
  assert.deepEqual((await request(cookie)).data, {});
});

for (const resave of [false, true]) {
  test(`a slow renewal undoes no change, new lifetime or logout, with resave: ${resave}`, async (t) => {
    const { kv, request, elsewhere, cookie, key, assertLasts } = await shop(t, { resave });
    /** @param {Handler} handler */
    const renewAround = async (handler) => {
      await kv.expire(key, { ttl: 10 * MINUTE });
      await request(cookie, () => elsewhere(cookie, handler));
    };
    await renewAround(put({ cart: 'tea' }));
    await renewAround((req) => (req.session.cookie.maxAge = DAY));
    await assertLasts(24 * 60);
    assert.deepEqual((await request(cookie)).data, { user: 'ada', cart: 'tea' });
    await renewAround((req) => call(req.session, 'destroy'));
    assert.equal(await kv.get(key), undefined);
  });
}

test('the end of a long response does not expire a session that another request has renewed', async (t) => {
  const { request, elsewhere, cookie, assertLasts } = await shop(t, { rolling: true });
  await request(cookie, async (req, res) => {
    // Express renews the cookie when it sends the headers, but tells the store only at the end.
    const past = Date.now() - 2 * HOUR;
    const clock = t.mock.method(Date, 'now', () => past).mock;
    res.flushHeaders();
    clock.restore();
    await elsewhere(cookie, put({ cart: 'tea' }));
    res.json = (/** @type {object} */ data) => res.end(JSON.stringify(data));
  });
  assert.deepEqual((await request(cookie)).data, { user: 'ada', cart: 'tea' });
  await assertLasts(60);
});

test("a slow request's saves keep what another has added, changed and deleted", async (t) => {
  const { request, elsewhere, cookie } = await shop(t);
  await request(cookie, put({ theme: 'light', coupon: 'x' }));
  await request(cookie, async (req) => {
    await elsewhere(cookie, put({ user: undefined, theme: 'dark', cart: 'coffee', seen: true }));
    Object.assign(req.session, { cart: 'tea', coupon: undefined });
    await call(req.session, 'save');
    req.session.step = 2;
  });
  assert.deepEqual((await request(cookie)).data, { theme: 'dark', cart: 'tea', seen: true, step: 2 });
});

test('an assignment counts after a deletion, a reload or the first save too', async (t) => {
  const { store, request } = await shop(t);
  /** @type {Handler[]} */
  const beginnings = [() => {}, (req) => delete req.session.role, (req) => call(req.session, 'reload')];
  for (const begin of beginnings) {
    const { cookie } = await request('', async (req, res) => {
      await call(Object.assign(req.session, { org: 'A', role: 'viewer' }), 'save');
      await begin(req, res);
      await call(store, 'set', req.sessionID, { org: 'C', role: 'admin', cookie: req.session.cookie });
      Object.assign(req.session, { org: 'B', role: 'viewer' });
    });
    assert.deepEqual((await request(cookie)).data, { org: 'B', role: 'viewer' });
  }
});

test('a session can be cloned and logged like a plain object', async (t) => {
  const { request, cookie } = await shop(t);
  await request(cookie, (req) => {
    assert.equal(structuredClone(req.session).user, 'ada');
    assert.match(inspect(req.session), /user: 'ada'/);
  });
});

test('twelve requests at once all save their changes', async (t) => {
  const { request, elsewhere, cookie } = await shop(t);
  const changes = Array.from({ length: 12 }, (_, index) => ({ [`item${index}`]: index }));
  await Promise.all(changes.map((change, index) => (index % 2 ? request : elsewhere)(cookie, put(change))));
  assert.deepEqual((await request(cookie)).data, Object.assign({ user: 'ada' }, ...changes));
});

test("a read waits for the server's own save, as after a redirect", async (t) => {
  const { store } = await shop(t);
  const saved = store.set('new', /** @type {any} */ ({ user: 'alan' }));
  assert.deepEqual(await store.get('new'), { user: 'alan' });
  await saved;
});

const LARGE = randomBytes(150_000).toString('hex');

/** @type {Record<string, [string, Handler]>} */
const RESPONSES = {
  'a large body': [LARGE, (_, res) => res.send(LARGE)],
  'save() and send()': ['hello', (req, res) => (req.session.save(), res.send('hello'))],
  'save(), write() and end()': ['hello', (req, res) => (req.session.save(), res.write('hel'), res.end('lo'))],
  'save() and pipe()': [LARGE + LARGE, (req, res) => (req.session.save(), Readable.from([LARGE, LARGE]).pipe(res))],
  'send() and save()': ['hello', (req, res) => (delete req.session.user, res.send('hello'), req.session.save())],
};

for (const [name, [body, handler]] of Object.entries(RESPONSES)) {
  for (const encoding of ['identity', 'gzip']) {
    test(`the response of ${name} arrives whole as ${encoding}, and leaves its socket uncorked`, { timeout: LONG }, async (t) => {
      const store = new KvorumStore(connect(t), { prefix: newKey() });
      const app = express().use(createRequire(import.meta.url)('compression')({ threshold: 0 }));
      app.use(session({ store, secret: 'secret', resave: false, saveUninitialized: false }));
      /** @type {any} */
      let request;
      const url = await listen(t, app.use((req, res) => (put({ user: 'ada' })((request = req), res), handler(req, res.type('text')))));
      assert.equal(await (await fetch(url, { headers: { 'accept-encoding': encoding } })).text(), body);
      await store.get(request.sessionID);
      assert.equal(request.socket.writableCorked, 0);
    });
  }
}

test('a save leaves the socket of HTTP/2 alone, which other responses share', async (t) => {
  const store = new KvorumStore(connect(t), { prefix: newKey() });
  const socket = { cork: assert.fail };
  const request = { sessionID: 'id', sessionStore: store, httpVersionMajor: 2, res: { socket } };
  await call(store.createSession(/** @type {any} */ (request), /** @type {any} */ ({ user: 'ada', cookie: {} })), 'save');
  assert.deepEqual(dataOf(await store.get('id')), { user: 'ada' });
});

test('a request takes one read, and one write only if it changes the session', async (t) => {
  const { kv, request, cookie } = await shop(t);
  const [reads, writes] = [t.mock.method(kv, 'getEntry').mock, t.mock.method(kv, 'put').mock];
  await request(cookie);
  assert.deepEqual([reads.callCount(), writes.callCount()], [1, 0]);
  await request(cookie, (req) => call(Object.assign(req.session, { cart: 'tea' }), 'save'));
  assert.deepEqual([reads.callCount(), writes.callCount()], [2, 1]);
});

test('a session expires with its cookie, which each request renews', async (t) => {
  const { kv, request, cookie, key, assertLasts } = await shop(t);
  await assertLasts(60);
  await kv.expire(key, { ttl: 58 * MINUTE });
  await request(cookie);
  await assertLasts(60);
  for (const [maxAge, minutes] of [[20 * MINUTE, 20], [undefined, 24 * 60], [200 * 365 * DAY, 100 * 365 * 24 * 60 - 1]]) {
    await request(cookie, (req) => (req.session.cookie.maxAge = maxAge));
    await assertLasts(Number(minutes));
  }
  await request(cookie, (req) => (req.session.cookie.maxAge = 0));
  assert.equal(await kv.get(key), undefined);
});

test('ttl is the lifetime of a session whose cookie has none', async (t) => {
  const { assertLasts } = await shop(t, { cookie: {} }, 30 * MINUTE);
  await assertLasts(30);
});

test('an outage is an error, and never an empty session', async (t) => {
  const { cookie } = await shop(t);
  const store = new KvorumStore(connect(t, [await mock(t, 404)], { timeout: 100 }));
  const request = await serve(t, express().use(session({ store, secret: 'secret', resave: false, saveUninitialized: false })));
  await assert.rejects(request(cookie), /UnavailableError/);
  await assert.rejects(call(store, 'destroy', 'a'), KvorumError);
});

test("the status of a node's refusal does not reach the browser", async (t) => {
  const { cookie } = await shop(t);
  const store = new KvorumStore(connect(t, [await mock(t, problem(401, 'unauthenticated'))]));
  const request = await serve(t, express().use(session({ store, secret: 'secret', resave: false, saveUninitialized: false })));
  await assert.rejects(request(cookie), { message: /^500: .*Refused as unauthenticated/s });
  const error = await call(store, 'get', 'a').catch((failure) => failure);
  assert.deepEqual([error.code, error.status, error.problem.status], ['unauthenticated', 500, 401]);
});

test('a refused write is an error, which is logged if there is no callback', async (t) => {
  const store = new KvorumStore(connect(t, [await mock(t, problem(403, 'forbidden'))]));
  await assert.rejects(call(store, 'set', 'a', {}), RejectedError);
  const logged = new Promise((resolve) => t.mock.method(console, 'error', (/** @type {unknown[]} */ ...words) => resolve(words[1])));
  store.destroy('a');
  assert(await logged instanceof RejectedError);
});

test('wrong arguments are refused', (t) => {
  const [kv, Store] = [connect(t), /** @type {any} */ (KvorumStore)];
  assert.throws(() => new Store({ client: kv }), /first argument must be a client/);
  assert.throws(() => new Store(kv, { disableTouch: true }), /Unknown option "disableTouch"/);
  assert.throws(() => new Store(kv, { prefix: 1 }), /prefix must be a string/);
  assert.throws(() => new Store(kv, { ttl: 0 }), /ttl must be a number of milliseconds/);
});
