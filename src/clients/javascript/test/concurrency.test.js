// Shared requests, the order of calls, tokens and locks, against mock nodes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate, setTimeout } from 'node:timers/promises';
import { Operation } from 'kvorum';
import { Deferred } from '../src/time.js';
import { connect, mock, problem, stopBothClocks, stopClock, until } from './support.js';

/** @import { TestContext } from 'node:test' */
/** @import { Json } from './support.js' */

const MISSING = problem(404, 'not_found');
/** Clients retry this until their deadline. */
const NOT_READY = problem(503, 'not_ready');

/** @param {number} length */
const keys = (length) => Array.from({ length }, (_, index) => `${index}`);

/**
 * Returns a client whose requests the test answers by hand. The clock stands still.
 * @param {TestContext} t
 * @param {import('kvorum').Settings} [settings]
 */
function connectByHand(t, settings) {
  /** @type {{ items: Json[], answer(item: number, result?: Json): void, end(): void }[]} */
  const requests = [];
  const advance = stopClock(t);
  const kv = connect(t, 'localhost', {
    ...settings,
    async fetch(_url, { body }) {
      if (!body) return new Response('{}');
      const items = body
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      return new Response(
        new ReadableStream({
          start(stream) {
            requests.push({
              items,
              answer(item, result) {
                const { key } = items[item - 1];
                const success = { item, key, value: key, etag: 'e', timestamp: '1.0' };
                const line = JSON.stringify({ ...success, ...result });
                stream.enqueue(Buffer.from(`${line}\n`));
              },
              end: () => stream.close(),
            });
          },
        }),
      );
    },
  });
  /** Answers the next request, and returns its items. */
  async function serve() {
    await until(() => requests.length);
    const [{ items, answer, end }] = requests.splice(0, 1);
    items.forEach((_, index) => answer(index + 1));
    end();
    return items.map(({ op, key }) => `${op} ${key}`);
  }
  return { kv, requests, serve, advance };
}

test('concurrent calls share requests, with reads apart from writes', async (t) => {
  const { kv, serve } = connectByHand(t);
  const calls = [kv.get('a'), kv.add('b'), kv.get('c'), kv.add('d'), kv.add('b')];
  assert.deepEqual(
    [await serve(), await serve(), await serve()],
    [['get a', 'get c'], ['patch b', 'patch d'], ['patch b']],
  );
  assert.deepEqual(await Promise.all(calls), ['a', 'b', 'c', 'd', 'b']);
});

test('a burst begins with one request, and grows only while the node is prompt', async (t) => {
  const { kv, requests, serve, advance } = connectByHand(t, { timeout: undefined });
  const calls = keys(256).map((key) => kv.get(key));
  // The time that the application takes to make its calls does not count.
  advance(5000);
  await until(() => requests.length);
  assert.equal(requests.length, 1);
  advance(1000);
  for (const size of [64, 64, 128]) assert.equal((await serve()).length, size);
  await Promise.all(calls);
});

test('with one connection, calls run one after another', async (t) => {
  const { kv, serve } = connectByHand(t, { connections: 1 });
  const calls = [kv.put('a', 1), kv.get('b'), kv.put('c', 1)];
  assert.deepEqual(
    [await serve(), await serve(), await serve()],
    [['put a'], ['get b'], ['put c']],
  );
  await Promise.all(calls);
});

test("a later call leaves a batch's atomic writes of one key in order", async (t) => {
  const { kv, requests, serve } = connectByHand(t);
  const batch = kv.batch([Operation.add('k'), Operation.take('k'), Operation.add('k')]);
  const read = kv.get('k');
  for (const item of ['patch k', 'delete k', 'patch k', 'get k']) {
    await until(() => requests.length);
    await setImmediate();
    assert.equal(requests.length, 1);
    assert.deepEqual(await serve(), [item]);
  }
  await Promise.all([batch, read]);
});

test('only adds that commute share a request, and a later call waits for them', async (t) => {
  const { kv, serve } = connectByHand(t);
  const options = [{}, {}, { ttl: 60 }, { ttl: 60 }, { min: 0 }, { min: 0 }];
  const batch = kv.batch(options.map((each) => Operation.add('k', 1, each)));
  const lengths = [await serve(), await serve(), await serve()].map(({ length }) => length);
  const read = kv.get('k');
  assert.deepEqual([lengths, await serve(), await serve()], [[2, 2, 1], ['patch k'], ['get k']]);
  await Promise.all([batch, read]);
});

for (const [what, last, connections, overlap] of /** @type {const} */ ([
  ['deletes of different keys', Operation.delete('last'), 32, 4],
  ['deletes with few connections', Operation.delete('last'), 3, 2],
  ['deletes that repeat a key', Operation.delete('0'), 32, 1],
  ['deletes and a take', Operation.take('last'), 32, 1],
])) {
  test(`a batch of ${what} has ${overlap} in flight after its first part`, async (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const { kv, requests, serve } = connectByHand(t, { connections });
    const batch = kv.batch([...keys(5 * 256).map((key) => Operation.delete(key)), last]);
    const inFlight = [];
    for (let part = 0; part < 6; part++) {
      do {
        await setImmediate();
        t.mock.timers.tick(2);
        await setImmediate();
      } while (requests.length === 0);
      inFlight.push(requests.length);
      await serve();
    }
    assert.deepEqual([inFlight[0], Math.max(...inFlight)], [1, overlap]);
    assert((await batch).every(({ succeeded }) => succeeded));
  });
}

test('each add of a batch has the whole timeout if a node runs them one by one', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { kv, requests, advance } = connectByHand(t);
  const batch = kv.batch(Array(3).fill(Operation.add('k')), { timeout: 100 });
  while (requests.length === 0) await setImmediate();
  for (const item of [1, 2, 3]) {
    advance(60);
    t.mock.timers.tick(60);
    requests[0].answer(item);
    await setImmediate();
  }
  requests[0].end();
  assert((await batch).every(({ succeeded }) => succeeded));
});

test('each call of a request keeps its own result, signal and timeout', async (t) => {
  const { kv, requests } = connectByHand(t, { maxAnswerBytes: 200 });
  const controller = new AbortController();
  const slow = kv.get('slow');
  const large = kv.get('large');
  const fast = kv.get('fast');
  const aborted = kv.get('aborted', { signal: controller.signal });
  await assert.rejects(kv.get('hurried', { timeout: 1 }), { name: 'UnavailableError' });
  controller.abort();
  await assert.rejects(aborted, { name: 'AbortError' });
  const [{ answer, end }] = requests;
  answer(2, { value: 'x'.repeat(200) });
  answer(3);
  assert.equal(await fast, 'fast');
  answer(1);
  end();
  await assert.rejects(large, { code: 'too_large' });
  assert.equal(await slow, 'slow');
});

test('a truncated response leaves only the unanswered writes in doubt', async (t) => {
  const { kv, requests } = connectByHand(t);
  const calls = [kv.add('a'), kv.add('b')].map((call) => call.catch(({ name }) => name));
  await until(() => requests.length);
  requests[0].answer(2);
  requests[0].end();
  assert.deepEqual(await Promise.all(calls), ['UnknownOutcomeError', 'b']);
});

test('identical reads share an item, but not its value', async (t) => {
  stopClock(t);
  const node = await mock(t, { value: [1] });
  const kv = connect(t, [node]);
  const [one, other] = await Promise.all([kv.get('k'), kv.get('k')]);
  one.push(2);
  assert.deepEqual([other, node.items.length], [[1], 1]);
});

test("a proxy's size limit fails only the call that exceeds it", async (t) => {
  const node = await mock(t, (items) => (items.some(({ key }) => key === '2') ? 413 : 'ok'));
  const kv = connect(t, [node]);
  const calls = keys(5).map((key) => kv.add(key).catch(({ code }) => code));
  assert.deepEqual(await Promise.all(calls), [1, 1, 'too_large', 1, 1]);
});

for (const write of /** @type {const} */ (['put', 'putIfAbsent'])) {
  test(`a read waits for an earlier ${write}, and a later one for the read`, async (t) => {
    const { kv, requests, serve } = connectByHand(t);
    const calls = [kv.get('k'), kv[write]('k', 1), kv.get('k'), kv[write]('k', 2)];
    for (const isRead of [true, false, true, false]) {
      await until(() => requests.length);
      await setImmediate();
      assert.equal(requests.length, 1);
      assert.equal((await serve())[0] === 'get k', isRead);
    }
    await Promise.all(calls);
  });
}

test('adds overtake a read, which waits only for the earlier ones', async (t) => {
  const { kv, requests, serve } = connectByHand(t);
  const calls = [kv.add('k'), kv.get('k'), kv.add('k'), kv.delete('k'), kv.add('k')];
  for (const open of ['patch,patch', 'patch,get', 'get', 'delete', 'patch']) {
    await until(() => requests.length >= open.split(',').length);
    await setImmediate();
    assert.equal(requests.map(({ items }) => items[0].op).join(), open);
    await serve();
  }
  await Promise.all(calls);
});

test('the adds of a backlog with reads run side by side', async (t) => {
  const { kv, requests, serve } = connectByHand(t);
  const reset = kv.delete('k');
  const { writes, reads } = alternate(kv, 'add');
  await serve();
  await until(() => requests.length === 5);
  for (let add = 0; add < 5; add++) assert.deepEqual(await serve(), ['patch k']);
  let isRead = false;
  void reads.then(() => (isRead = true));
  await until(async () => (requests.length ? !(await serve()) : isRead));
  await Promise.all([reset, writes]);
});

test('adds among other writes join their pipeline', async (t) => {
  const { kv, serve } = connectByHand(t);
  const reset = kv.delete('k');
  const calls = keys(5).flatMap(() => [kv.putIfAbsent('k', 0), kv.add('k'), kv.get('k')]);
  await serve();
  assert.equal((await serve()).length, 15);
  await Promise.all([reset, ...calls]);
});

test('with one connection, an add overtakes no read', async (t) => {
  const { kv, serve } = connectByHand(t, { connections: 1 });
  const calls = [kv.add('k'), kv.get('k'), kv.add('k')];
  for (const item of ['patch k', 'get k', 'patch k']) assert.deepEqual(await serve(), [item]);
  await Promise.all(calls);
});

for (const write of /** @type {const} */ (['put', 'add'])) {
  test(`reads pass ${write}s once an attempt has failed`, async (t) => {
    const node = await mock(t, ([{ op }]) => (op === 'get' ? 'ok' : NOT_READY));
    const kv = connect(t, [node]);
    const writes = keys(40).map(() => kv[write]('k', 1));
    assert.deepEqual([await kv.get('k'), await kv.get('k')], [1, 1]);
    node.script = ['ok'];
    await Promise.all(writes);
  });
}

test('calls keep their order past a node that refuses the connection', async (t) => {
  stopClock(t);
  const [dead, node] = [await mock(t), await mock(t)];
  dead.end();
  const kv = connect(t, [dead, node]);
  await Promise.all([kv.put('k', 1), kv.put('k', 2), kv.get('k')]);
  assert.equal(node.items.map(({ op }) => op).join(), 'put,put,get');
});

/**
 * Makes five pairs of a write and a read. The first write is sent alone, and the rest is a backlog.
 * @param {import('kvorum').Kvorum} kv
 * @param {'put' | 'putIfAbsent' | 'add'} write
 */
function alternate(kv, write) {
  const pairs = keys(5).map(() => [kv[write]('k', 1), kv.get('k')]);
  return {
    writes: Promise.all(pairs.map((pair) => pair[0])),
    reads: Promise.all(pairs.map((pair) => pair[1])),
  };
}

test('a backlog of conditional writes and reads travels in one request, in order', async (t) => {
  const { kv, serve } = connectByHand(t);
  const { writes, reads } = alternate(kv, 'putIfAbsent');
  await serve();
  assert.equal((await serve()).join(), `get k${',put k,get k'.repeat(4)}`);
  await Promise.all([writes, reads]);
});

test('a pipeline has one put, and repeats the read behind it if its id is replaced', async (t) => {
  stopClock(t);
  const node = await mock(t, 'ok', [{ value: 1 }, problem(503, 'clock_skew'), { value: 0 }], 'ok');
  const { writes, reads } = alternate(connect(t, [node]), 'put');
  assert.deepEqual(await reads, [1, 1, 1, 1, 1]);
  await writes;
  assert.equal(node.items.map(({ op }) => op).join(''), 'putget'.repeat(6));
});

test('a read that fails leaves its pipeline', async (t) => {
  stopClock(t);
  // The put misses its window whenever it waits behind the read.
  const late = [NOT_READY, problem(503, 'id_too_old'), { value: 0 }];
  const node = await mock(t, (items) => (items.length === 3 ? late : 'ok'));
  const { writes, reads } = alternate(connect(t, [node]), 'put');
  await Promise.all([writes, reads]);
  assert.equal(node.items.length, 10 + late.length);
});

test('reads leave a pipeline whose writes fail', async (t) => {
  const node = await mock(t, 'ok', (items) =>
    items.map(({ op }) => (op === 'get' ? { value: 1 } : NOT_READY)),
  );
  const { writes, reads } = alternate(connect(t, [node]), 'putIfAbsent');
  await reads;
  node.script = ['ok'];
  await writes;
});

test('a write passes a read whose attempt has failed', async (t) => {
  const node = await mock(t, ([{ op }]) => (op === 'get' ? NOT_READY : 'ok'));
  const kv = connect(t, [node]);
  const read = kv.get('k');
  await kv.put('k', 1);
  node.script = ['ok'];
  await read;
});

test('a read passes neither a write of its own batch, nor one whose id is replaced', async (t) => {
  stopClock(t);
  const node = await mock(t, NOT_READY, 'ok');
  const kv = connect(t, [node]);
  await Promise.all([kv.batch([Operation.put('k', 1), Operation.get('k')]), kv.delete('k')]);
  node.script = [problem(503, 'clock_skew'), 'ok'];
  await Promise.all([kv.put('k', 1), kv.get('k')]);
  assert.equal(node.items.map(({ op }) => op).join(), 'put,put,get,delete,put,put,get');
});

for (const method of /** @type {const} */ (['put', 'add', 'get', 'update', 'batch'])) {
  test(`a full queue refuses the newest ${method} calls of its longest key`, async (t) => {
    const kv = connect(t, [await mock(t)], { connections: 1, waitQueue: 6 });
    /** @param {string} key */
    async function call(key) {
      if (method === 'batch') return (await kv.batch([Operation.put(key, 1)]))[0].entry;
      if (method === 'update') return kv.update(key, String);
      return method === 'get' ? kv.get(key) : kv[method](key, 1);
    }
    for (let round = 0; round < 2; round++) {
      const calls = [...'kkkkkjjkab'].map(call);
      await Promise.all(
        calls.map((each, index) =>
          [3, 4, 7].includes(index) ? assert.rejects(each, /UnavailableError.*waitQueue/) : each,
        ),
      );
    }
  });
}

for (const { timeout, expected } of [
  { timeout: undefined, expected: 'served' },
  { timeout: 5000, expected: 'UnavailableError' },
]) {
  test(`with the timeout ${timeout}, a long wait in a moving queue ends as ${expected}`, async (t) => {
    const { kv, requests, serve, advance } = connectByHand(t, { timeout });
    const calls = [kv.put('k', 1), kv.put('k', 2)];
    const last = kv.put('k', 3).then(
      () => 'served',
      ({ name }) => name,
    );
    for (const call of calls) {
      await until(() => requests.length);
      advance(2400);
      await serve();
      await call;
    }
    if (expected === 'served') await serve();
    assert.equal(await last, expected);
  });
}

test('a call outlasts the default timeout behind a call that waits in a moving queue', async (t) => {
  const timers = t.mock.method(globalThis, 'setTimeout');
  const { kv, requests, serve, advance } = connectByHand(t, { connections: 1, timeout: undefined });
  const first = kv.get('first');
  const calls = [kv.put('k', 1), kv.get('k'), kv.update('u', String), kv.update('u', String)];
  await until(() => requests.length);
  advance(4000);
  await serve();
  await first;
  advance(1000);
  // The timers are run by hand, so that the test does not take their five seconds.
  for (const { arguments: args, result } of timers.mock.calls.slice(1)) {
    if (args[1] !== 5000) continue;
    clearTimeout(result);
    args[0]();
  }
  for (let request = 0; request < calls.length; request++) await serve();
  assert.deepEqual((await Promise.all(calls)).slice(1), ['k', 'u', 'u']);
});

test('an update whose read has waited long still has time for its function', async (t) => {
  const { kv, requests, serve, advance } = connectByHand(t, { timeout: undefined });
  const updated = kv.update('k', () => setTimeout(10, 'new'));
  await until(() => requests.length);
  advance(6000);
  await serve();
  await serve();
  assert.equal(await updated, 'new');
});

test('an overtaken update still has time for conflicts after a long wait in the queue', async (t) => {
  const advance = stopClock(t);
  let attempts = 0;
  const node = await mock(t, ([{ value }]) => {
    advance(250);
    return value === 'slow' && attempts < 3 ? problem(412, 'precondition_failed') : 'ok';
  });
  const kv = connect(t, [node], { timeout: undefined });
  const slow = kv.update('k', async () => {
    attempts++;
    await others[0];
    return 'slow';
  });
  const others = keys(12).map((value) => kv.update('k', () => value));
  assert.equal(await slow, 'slow');
  assert.equal(attempts, 3);
});

test('a stalled token refresh holds up no call, and is repeated', async (t) => {
  const node = await mock(t);
  const advance = stopClock(t);
  /** @type {Deferred<string>} */
  const stalled = new Deferred();
  const tokens = ['old', stalled.promise];
  const kv = connect(t, [node], { token: () => tokens.shift() ?? 'new' });
  for (const pause of [0, 1000, 2000]) {
    advance(pause);
    await kv.get('k');
  }
  stalled.resolve('late');
  await kv.get('k');
  assert.deepEqual(
    node.items.map((item) => item.authorization),
    ['Bearer old', 'Bearer old', 'Bearer new', 'Bearer new'],
  );
});

test('a rejected call is repeated once, and only with another token', async (t) => {
  stopClock(t);
  const node = await mock(t);
  const tokens = ['expired', 'valid'];
  let valid = 'Bearer valid';
  let rejections = 0;
  const kv = connect(t, [node], {
    token: () => tokens.shift() ?? 'valid',
    async fetch(url, init) {
      if (!init.body || init.headers.Authorization === valid) return fetch(url, init);
      rejections++;
      return Response.json(problem(401, 'unauthenticated'), { status: 401 });
    },
  });
  assert.equal(await kv.add('k'), 1);
  valid = 'none';
  await assert.rejects(kv.add('k'), { name: 'RejectedError', code: 'unauthenticated' });
  assert.equal(rejections, 2);
});

test('a lock is renewed and released while all connections are busy', async (t) => {
  stopBothClocks(t);
  const node = await mock(t, ([{ key }]) => (key === 'busy' ? 'hang' : 'ok'));
  const kv = connect(t, [node], { connections: 1, waitQueue: 0 });
  const lock = await kv.lock('report', { lease: 1000 });
  const controller = new AbortController();
  const busy = kv.get('busy', { signal: controller.signal });
  await until(() => node.items.some(({ value }) => value?.renewed));
  await lock.close();
  controller.abort();
  await assert.rejects(busy, { name: 'AbortError' });
  assert(node.items.some(({ op }) => op === 'delete'));
});

for (const interruption of ['an abort', 'close()']) {
  test(`a lock that is granted after ${interruption} is released`, async (t) => {
    stopClock(t);
    const grant = new Deferred();
    const node = await mock(t, ([{ op }]) => (op === 'get' ? MISSING : grant.promise));
    const kv = connect(t, [node]);
    const controller = new AbortController();
    const work = t.mock.fn();
    const locked = kv.withLock('report', work, { signal: controller.signal, atLeast: 60_000 });
    await until(() => node.items.length === 2);
    if (interruption === 'an abort') controller.abort();
    else void kv.close();
    await assert.rejects(locked, /aborted|closed/);
    await setImmediate();
    grant.resolve();
    await kv.close();
    assert.deepEqual(
      node.items.map(({ op }) => op),
      ['get', 'put', 'delete'],
    );
    assert.equal(work.mock.callCount(), 0);
  });
}

test("a read follows a batch's later parts, which keep their order", async (t) => {
  const { kv, requests, serve } = connectByHand(t);
  const batch = kv.batch([
    ...keys(256).map((key) => Operation.get(key)),
    Operation.get('k'),
    Operation.put('k', 1),
  ]);
  const read = kv.get('k');
  await serve();
  for (const item of ['get k', 'put k', 'get k']) {
    await until(() => requests.length);
    assert.equal(requests.length, 1);
    assert.deepEqual(await serve(), [item]);
  }
  await Promise.all([batch, read]);
});
