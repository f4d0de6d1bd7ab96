// The client in Node's module systems, streams and event loop, and in Jest.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { connect, event, mock, problem, stopClock, until } from './support.js';

const run = promisify(execFile);
const PACKAGE = fileURLToPath(new URL('..', import.meta.url));

/** @param {string} program */
async function runModule(program) {
  const { stdout } = await run(process.execPath, ['--input-type=module', '--eval', program], {
    cwd: PACKAGE,
  });
  return stdout.trim();
}

test('Jest loads the installed package without configuration', async (t) => {
  const node = await mock(t);
  const cwd = await mkdtemp(`${tmpdir()}/kvorum-`);
  t.after(() => rm(cwd, { recursive: true }));
  await run('npm', [
    'install',
    '--no-audit',
    '--install-links',
    '--prefix',
    cwd,
    PACKAGE,
    'jest@30.2.0',
  ]);
  await writeFile(
    `${cwd}/shop.test.js`,
    `const { Kvorum } = require('kvorum');
    test('put', async () => {
      jest.useFakeTimers();
      const kv = new Kvorum('${node.url}');
      expect((await kv.put('k', Buffer.of(1))).value).toStrictEqual(Uint8Array.of(1));
      await kv.close();
    }, 60_000);`,
  );
  await run('node_modules/.bin/jest', ['--cacheDirectory', `${cwd}/cache`], { cwd });
  assert.equal(node.items[0].valueBase64, 'AQ==');
});

test('require and import share their classes wherever Node can require a module', async () => {
  const output = await runModule(`
    import { createRequire } from 'node:module';
    import { KvorumError } from 'kvorum';
    console.log(createRequire(process.cwd() + '/')('kvorum').KvorumError === KvorumError);`);
  assert.equal(output, String(Boolean(process.features.require_module)));
});

test('in Node, calls reuse one connection and need no fetch', async (t) => {
  const node = await mock(t);
  const onConnection = t.mock.fn();
  node.server.on('connection', onConnection);
  await runModule(`
    import { Kvorum } from 'kvorum';
    delete globalThis.fetch;
    performance.now = () => 0;
    const kv = new Kvorum('${node.url}', { timeout: 30_000 });
    for (let round = 0; round < 3; round++) await Promise.all([kv.put('a', 1), kv.put('b', 1)]);`);
  assert.equal(onConnection.mock.callCount(), 1);
});

test('a replaced global fetch gets the requests, whenever it is installed', async (t) => {
  const node = await mock(t);
  const output = await runModule(`
    const builtIn = fetch;
    const replacement = async () => Response.json({ key: 'k', value: 'mocked' });
    globalThis.fetch = replacement;
    const { Kvorum } = await import('kvorum');
    const kv = new Kvorum('${node.url}', { timeout: 30_000 });
    for (globalThis.fetch of [replacement, builtIn, replacement]) console.log('%s', await kv.get('k'));`);
  assert.equal(output, 'mocked\n1\nmocked');
});

test('requests go through fetch only while its dispatcher is not the default', async (t) => {
  const node = await mock(t);
  /** @type {boolean[]} */
  const usedFetch = [];
  node.server.on('request', ({ headers }) => usedFetch.push('sec-fetch-mode' in headers));
  await runModule(`
    import { Kvorum } from 'kvorum';
    await fetch('data:,');
    performance.now = () => 0;
    const slot = Symbol.for('undici.globalDispatcher.' + (parseInt(process.versions.undici) < 8 ? 1 : 2));
    const standard = globalThis[slot];
    const withOptions = new standard.constructor({ connect: { ca: [] } });
    const proxy = { dispatch: (...request) => standard.dispatch(...request) };
    const kv = new Kvorum('${node.url}', { timeout: 30_000 });
    for (globalThis[slot] of [withOptions, standard, proxy]) await kv.get('k');`);
  assert.deepEqual(usedFetch, [true, false, true]);
});

/** @param {import('node:test').TestContext} t @param {(url: any, init: any) => Promise<Response>} replacement */
function replaceFetch(t, replacement) {
  const builtIn = fetch;
  t.after(() => (globalThis.fetch = builtIn));
  globalThis.fetch = replacement;
}

test("Next.js' wrapper is no hook, and lets the requests of a real hook through", async (t) => {
  const kv = connect(t, [await mock(t)]);
  /** @type {Parameters<typeof replaceFetch>[1]} */
  const wrapper = async (_, { next }) => Response.json({ key: 'k', value: next?.internal ? 'passed on' : 'refused' });
  replaceFetch(t, Object.assign(wrapper, { __nextPatched: true }));
  assert.equal(await kv.get('k'), 1);
  globalThis.fetch = (url, init) => wrapper(url, init);
  assert.equal(await kv.get('k'), 'passed on');
});

for (const [failure, hook] of Object.entries({
  throws: () => Promise.reject(new Error('no tunnel')),
  hangs: () => new Promise(() => {}),
  'answers 502': async () => new Response('', { status: 502 }),
})) {
  test(`if a hook ${failure}, errors name the setting that bypasses it`, async (t) => {
    stopClock(t);
    const node = await mock(t);
    replaceFetch(t, hook);
    const kv = connect(t, [node], { timeout: 20 });
    await Promise.all([kv.get('a'), kv.add('b'), kv.mirror()].map((call) => assert.rejects(call, /direct: true/)));
    assert.equal(await connect(t, [node], { direct: true }).add('k'), 1);
    assert.throws(() => connect(t, [node], { direct: true, fetch }), /either fetch or direct/);
  });
}

for (const retryWrites of [true, false]) {
  test(`an add ${retryWrites ? 'with' : 'without'} an id that a hooked fetch has resent is not reported as safe to repeat`, async (t) => {
    const node = await mock(t, () => node.end());
    const builtIn = fetch;
    replaceFetch(t, (url, init) => builtIn(url, init).catch(() => builtIn(url, init)));
    await assert.rejects(connect(t, [node], { retryWrites }).add('k'), { name: 'UnknownOutcomeError' });
    assert.deepEqual(node.items.map(({ id, first }) => [Boolean(id), first]), [[retryWrites, undefined]]);
  });
}

test('a token file may have the mark of UTF-8, and the error for another encoding names it', async (t) => {
  const [node, directory] = [await mock(t), await mkdtemp(`${tmpdir()}/kvorum-`)];
  t.after(() => rm(directory, { recursive: true }));
  const tokenFile = `${directory}/token`;
  await writeFile(tokenFile, '\ufeffword\r\n');
  await connect(t, [node], { tokenFile }).get('k');
  assert.equal(node.items[0].authorization, 'Bearer word');
  await writeFile(tokenFile, '\ufeffword\r\n', 'utf16le');
  assert.throws(() => connect(t, [node], { tokenFile }), /Check the file .*token, and save it as UTF-8$/);
});

test('requests name their agent, and ask for no compression', async (t) => {
  const node = await mock(t);
  const request = once(node.server, 'request');
  await connect(t, [node]).get('k');
  const [{ headers }] = await request;
  assert.deepEqual([headers['user-agent'], headers['accept-encoding']], ['node', 'identity']);
});

test('clients share a connection, and closing one leaves it to its last user', async (t) => {
  stopClock(t);
  const node = await mock(t);
  const onConnection = t.mock.fn();
  node.server.on('connection', onConnection);
  const [first, second, last] = Array.from({ length: 3 }, () => connect(t, [node]));
  for (const kv of [first, second]) await kv.get('k');
  await first.close();
  await Promise.all([last.get('k'), setImmediate().then(() => second.close())]);
  assert.equal(onConnection.mock.callCount(), 1);
});

test('close() leaves no socket or timer', async (t) => {
  const node = await mock(t, ([{ op, key }]) => {
    if (key === 'hanging') return 'hang';
    return op === 'get' ? problem(404, 'not_found') : 'ok';
  });
  node.stream = [event('synced', {}, '1')];
  const output = await runModule(`
    import { createHook } from 'node:async_hooks';
    import { setImmediate } from 'node:timers/promises';
    import { Kvorum } from 'kvorum';
    const open = new Map();
    createHook({
      init: (id, type) => ['Timeout', 'TCPWRAP'].includes(type) && open.set(id, type),
      destroy: (id) => open.delete(id),
    }).enable();
    const kv = new Kvorum('${node.url}', { timeout: 30_000, token: () => 'word' });
    await Promise.all([kv.mirror(), kv.watch(), kv.lock('held')]);
    kv.lock('held', { maxWait: Infinity }).catch(() => {});
    await kv.withLock('released', () => {});
    await kv.put('hanging', 1, { signal: AbortSignal.timeout(50) }).catch(() => {});
    await kv.close();
    // The hook hears of a destroyed resource only in a later turn of the event loop.
    for (let turn = 0; turn < 3; turn++) await setImmediate();
    console.log([...open.values()]);`);
  assert.equal(output, '[]');
});

for (const isAwaited of [true, false]) {
  test(`destroying a stream closes its idle ${isAwaited ? 'open' : 'pending'} watch`, async (t) => {
    const node = await mock(t);
    node.stream = [event('put', { key: 'k', value: 1 })];
    let isClosed = false;
    node.server.once('request', (_, response) => response.on('close', () => (isClosed = true)));
    const watch = connect(t, [node]).watch();
    const stream = Readable.from(isAwaited ? await watch : watch);
    await once(stream, 'data');
    stream.destroy();
    await until(() => isClosed && stream.closed);
    assert.equal(node.watches.length, 1);
  });
}

test('a mirror iterates like a Map, and can be disposed of', async (t) => {
  const node = await mock(t);
  node.stream = [event('put', { key: 'k', value: 1 }), event('synced', {}, '1')];
  const mirror = await connect(t, [node]).mirror();
  await mirror[Symbol.asyncDispose]();
  assert.deepEqual([...mirror.keys(), ...mirror.values(), ...mirror.entries()], ['k', 1, ['k', 1]]);
  assert(mirror.status().hasEnded);
});
