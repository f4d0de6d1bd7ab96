// Repeats, outcomes and sick nodes, against mock nodes.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { ConditionFailedError, Operation, RejectedError, UnavailableError, UnknownOutcomeError } from 'kvorum';
import { parse, stringify } from '../src/json.js';
import { Operation as InternalOperation } from '../src/operations.js';
import { wait } from '../src/time.js';
import { packed, RetryableWrite, WriteIds } from '../src/writes.js';
import { connect, mock, problem, stopBothClocks, stopClock, until } from './support.js';

/** @import { Json, MockNode, Step } from './support.js' */

const [FULL, QUOTA, FAILED] = [problem(507, 'disk_full'), problem(507, 'quota_exceeded'), problem(412, 'precondition_failed')];
const MISSING = problem(404, 'not_found');
const birth = (/** @type {Json} */ item) => packed(item.id.split('-')[0]);
const windowOf = (/** @type {Json} */ item) => item.window.split('-').map(packed);
const windowLength = (/** @type {Json} */ item) => Number((windowOf(item)[1] >> 16n) - (windowOf(item)[0] >> 16n));
const puts = (/** @type {number} */ length) => Array.from({ length }, (_, number) => Operation.put(`${number}`, 1));

/**
 * A client that finds no trace of Node.
 * @param {import('node:test').TestContext} t @param {MockNode[]} nodes @param {import('kvorum').Settings} [settings]
 */
function connectAsBrowser(t, nodes, settings) {
  const { process } = globalThis;
  Object.assign(globalThis, { process: undefined });
  try {
    return connect(t, nodes, settings);
  } finally {
    Object.assign(globalThis, { process });
  }
}

for (const loss of ['drop', 'cut', 502, 200, problem(504, 'outcome_unknown')]) {
  test(`an add is repeated with its id, by the cluster's clock, after ${inspect(loss, { depth: -1 })}`, async (t) => {
    const [one, two] = [await mock(t, loss), await mock(t)];
    // The first request also loads fetch, which can take long enough for a hedge.
    stopClock(t);
    const before = one.millis();
    assert.equal(await connect(t, [one, two]).add('k'), 1);
    const [[first], [repeat]] = [one.items, two.items];
    assert.deepEqual([first.first, repeat.first, repeat.id, first.window], [true, undefined, first.id, undefined]);
    assert(before - 1 <= birth(first) >> 16n && birth(first) >> 16n <= one.millis());
  });
}

test('the windows of a put never overlap, and the next write is born after them', async (t) => {
  const node = await mock(t, 'drop', 'drop', 'ok');
  const kv = connect(t, [node]);
  await kv.put('k', 'old');
  await kv.delete('k');
  const [first, second, third, later] = node.items;
  assert(windowOf(first)[1] <= windowOf(second)[0] && windowOf(second)[1] <= windowOf(third)[0] && windowOf(third)[0] < birth(later));
  assert.deepEqual([second.id, third.id], [first.id, first.id]);
});

/** @type {[Step[], Function, string][]} */
const OUTCOMES = [
  [[QUOTA], RejectedError, 'quota_exceeded'],
  [[FULL], UnavailableError, 'disk_full'],
  [[problem(503, 'write_quorum_unavailable')], UnavailableError, 'write_quorum_unavailable'],
  [[FAILED], ConditionFailedError, 'precondition_failed'],
  [[404], UnavailableError, 'unavailable'],
  [[413], RejectedError, 'too_large'],
  [[502], UnknownOutcomeError, 'outcome_unknown'],
  [[408], UnknownOutcomeError, 'outcome_unknown'],
  [['drop', QUOTA], UnknownOutcomeError, 'outcome_unknown'],
  [['drop', problem(403, 'forbidden')], UnknownOutcomeError, 'outcome_unknown'],
  [['drop', FULL], UnknownOutcomeError, 'outcome_unknown'],
  [['drop', 404], UnknownOutcomeError, 'outcome_unknown'],
  [['drop', FAILED], ConditionFailedError, 'precondition_failed'],
  [[problem(504, 'outcome_unknown', { repeatable: false }), 'ok'], UnknownOutcomeError, 'outcome_unknown'],
];
for (const [script, { name }, code] of OUTCOMES) {
  test(`${script.map((step) => Object(step).code ?? step).join(' and then ')} is ${name}`, async (t) => {
    // A write in doubt is repeated until its deadline.
    const timeout = script[1] === FULL || script[1] === 404 ? 1000 : undefined;
    await assert.rejects(connect(t, [await mock(t, ...script)]).add('k', 1, { timeout }), { name, code });
  });
}

for (const refusal of [problem(503, 'not_ready'), problem(503, 'id_too_old'), 404]) {
  test(`in a browser, which may have resent it, a write keeps its id after ${Object(refusal).code ?? refusal}`, async (t) => {
    for (const operation of [Operation.add('k'), Operation.put('k', 1)]) {
      const node = await mock(t, refusal, refusal, 'ok');
      assert((await connectAsBrowser(t, [node]).batch([operation]))[0].succeeded);
      const sent = node.items.map(({ id, first, window }) => [id, first, window]);
      assert.deepEqual(sent, Array(3).fill([node.items[0].id, undefined, undefined]));
    }
  });
}

test('in a browser, only a verdict or a lasting refusal says that a sent write was not applied', async (t) => {
  const kv = connectAsBrowser(t, [await mock(t, QUOTA, FAILED, problem(403, 'forbidden'))]);
  const failure = await kv.add('k').catch((thrown) => thrown);
  assert.deepEqual([failure.name, failure.cause.code], ['UnknownOutcomeError', 'quota_exceeded']);
  await assert.rejects(kv.add('k'), ConditionFailedError);
  await assert.rejects(kv.add('k'), { name: 'RejectedError', code: 'forbidden' });
});

test('a proxy\'s 404 is no missing key', async (t) => {
  assert.equal(await connect(t, [await mock(t, 404), await mock(t)]).get('k'), 1);
});

test('a write whose connection is refused is not applied', async (t) => {
  const node = await mock(t);
  const kv = connect(t, [node], { fetch: (url, init) => fetch(url, { ...init, headers: { ...init.headers, Connection: 'close' } }) });
  await kv.put('k', 1);
  node.end();
  await assert.rejects(kv.put('k', 1), { name: 'UnavailableError', message: /no connection/ });
});

for (const [hasIds, retryWrites] of [[false, true], [true, false]]) {
  test(`with retryWrites ${retryWrites}, a write without an id is not repeated when a pooled connection breaks`, async (t) => {
    const [one, two] = [await mock(t, 'ok', 'drop'), await mock(t)];
    one.hasIds = two.hasIds = hasIds;
    const kv = connect(t, [one, two], { retryWrites });
    await kv.add('k');
    await assert.rejects(kv.add('k'), UnknownOutcomeError);
    assert.deepEqual([...one.items, ...two.items].map((item) => item.id), [undefined, undefined]);
  });
}

test('a refused id is replaced, and at last left out', async (t) => {
  const node = await mock(t, problem(503, 'id_too_old'), problem(400, 'clock_skew'), problem(503, 'id_too_old'), 'ok');
  await connect(t, [node]).add('k');
  assert.equal(new Set(node.items.map((item) => item.id)).size, 4);
  assert.equal(node.items[3].id, undefined);
});

test('the refusal of a first attempt is ignored once its twin was sent', async (t) => {
  const [one, two] = [await mock(t), await mock(t, 'hang', 'ok')];
  one.script = [() => until(() => two.items.length).then(() => problem(404, 'not_found')), 'ok'];
  assert.equal(await connect(t, [one, two]).take('k'), 1);
});

test('the late success of an earlier attempt does not end a put', async (t) => {
  const [one, two] = [await mock(t), await mock(t, 'hang', QUOTA)];
  one.script = [() => until(() => two.items.length).then(() => 'ok'), QUOTA];
  await assert.rejects(connect(t, [one, two]).put('k', 1), UnknownOutcomeError);
});

for (const fault of /** @type {const} */ (['frozen', 'sick'])) {
  test(`a call leaves a ${fault} node before it is overdue`, async (t) => {
    const [one, two] = [await mock(t, 'ok', 'hang'), await mock(t)];
    const kv = connect(t, [one, two]);
    await kv.get('k');
    one[fault] = true;
    // So large that a slow line could explain the whole wait.
    await kv.put('large', 'x'.repeat(600_000));
    await kv.put('next', 2);
    assert.deepEqual([one, two].map((node) => node.items.map((item) => item.key)), [['k', 'large'], ['large', 'next']]);
  });
}

test('no write is sent to a frozen node', async (t) => {
  const node = await mock(t);
  node.frozen = true;
  await assert.rejects(connect(t, [node]).put('k', 1, { timeout: 300 }), UnavailableError);
  assert.deepEqual(node.items, []);
});

test('an overload is not multiplied', async (t) => {
  const nodes = await Promise.all([1, 2, 3].map(() => mock(t, problem(503, 'overloaded'))));
  const kv = connect(t, nodes);
  stopClock(t);
  for (let call = 0; call < 50; call++) await assert.rejects(kv.get('k'), UnavailableError);
  assert(nodes.flatMap((node) => node.items).length <= 50 + 10 + 5);
});

for (const refusal of [FULL, problem(503, 'overloaded')]) {
  test(`all calls leave two nodes that say ${refusal.code} for one that copes`, async (t) => {
    const kv = connect(t, [await mock(t, refusal), await mock(t, refusal), await mock(t)]);
    const results = await Promise.allSettled(Array.from({ length: 32 }, (_, number) => kv.put(`${number}`, 1)));
    assert.deepEqual(results.filter(({ status }) => status === 'rejected'), []);
  });
}

test('one slow request does not use up the time in which a larger put could be repeated', async (t) => {
  const pass = stopClock(t);
  const node = await mock(t, () => pass(250) ?? 'ok', 'ok');
  const kv = connect(t, [node], { timeout: 5000 });
  await kv.put('small', 'x'.repeat(5000));
  await kv.put('large', 'x'.repeat(500_000));
  assert(windowLength(node.items[1]) < 1000);
});

test('on a slow line, a window covers the upload, but ends at the deadline', async (t) => {
  const pass = stopClock(t);
  const node = await mock(t, () => pass(4000) ?? 'ok', 'ok');
  const kv = connect(t, [node], { timeout: 5000 });
  for (const key of ['one', 'two']) await kv.put(key, 'x'.repeat(500_000));
  assert(Math.abs(windowLength(node.items[1]) - 5000) <= 1);
});

test('a large put on a half-open connection is repeated', async (t) => {
  const node = await mock(t, 'hang', 'ok');
  await connect(t, [node], { timeout: 5000 }).put('k', 'x'.repeat(40_000));
  assert.deepEqual(node.items.map((item) => item.id), Array(2).fill(node.items[0].id));
});

test('a take waits for its first attempt when the nodes cannot replay the value', async (t) => {
  const two = await mock(t, problem(504, 'outcome_unknown', { repeatable: false }));
  const one = await mock(t, () => until(() => two.items.length).then(() => wait(null, 300)).then(() => 'ok'));
  assert.equal(await connect(t, [one, two]).take('k'), 1);
  assert.deepEqual([one.items.length, two.items.length], [1, 1]);
});

test('a result that cannot be replayed does not hold up the rest of its batch', async (t) => {
  const two = await mock(t, [problem(504, 'outcome_unknown', { repeatable: false }), problem(503, 'write_quorum_unavailable')]);
  const outcomes = await connect(t, [await mock(t, 'hang'), two, await mock(t)]).batch([Operation.take('a'), Operation.add('b')]);
  assert(outcomes[1].succeeded);
});

test('a bad signal is refused, and blocks neither the key nor the client', async (t) => {
  const kv = connect(t, [await mock(t)]);
  /** @type {any} */
  const options = { signal: new AbortController() };
  const calls = [
    kv.put('k', 1, options), kv.batch([Operation.put('k', 1)], options), kv.update('k', () => 2, options), kv.keys('', options).next(),
    kv.lock('k', options), kv.watch('', options), kv.mirror('', options),
  ];
  await Promise.all(calls.map((call) => assert.rejects(call, { name: 'TypeError', message: /AbortSignal/ })));
  await kv.put('k', 1);
});

test('an abort is unknown only for a write that was sent, and the next write is born after its window', async (t) => {
  const [node, abort] = [await mock(t, 'hang', 'ok'), new AbortController()];
  const kv = connect(t, [node]);
  const [sent, queued] = ['old', 'queued'].map((value) => kv.put('k', value, { signal: abort.signal }));
  await until(() => node.items.length);
  abort.abort();
  await Promise.all([
    assert.rejects(sent, { name: 'UnknownOutcomeError', code: 'aborted' }),
    assert.rejects(queued, { name: 'AbortError' }),
    assert.rejects(kv.get('k', { signal: abort.signal }), { name: 'AbortError' }),
    kv.put('k', 'new'),
  ]);
  const [old, later] = node.items;
  assert(later.value === 'new' && birth(later) >= windowOf(old)[1] && packed(later.done) >= birth(old));
});

test('a later put waits for the repeat of an earlier one', async (t) => {
  const node = await mock(t, 'drop', 'ok');
  const kv = connect(t, [node]);
  await Promise.all([kv.put('k', 'old'), kv.put('k', 'new')]);
  assert.deepEqual(node.items.map((item) => item.value), ['old', 'old', 'new']);
});

test('an add does not report an open one as done', async (t) => {
  const node = await mock(t);
  node.script = [() => until(() => node.items.length >= 2).then(() => 'ok')];
  const kv = connect(t, [node]);
  await Promise.all([kv.add('k'), kv.add('k')]);
  const [one, other] = node.items;
  assert(one.id !== other.id && packed(one.done) < birth(other) && packed(other.done) < birth(one));
});

test('a batch repeats its writes with their ids, and keeps the order of a key', async (t) => {
  const node = await mock(t, 'drop', 'ok');
  const outcomes = await connect(t, [node]).batch([Operation.add('a', 1), Operation.add('a', 2, { max: 9 }), Operation.add('b', 3)]);
  assert(outcomes.every((outcome) => outcome.succeeded));
  assert.deepEqual(node.items.map((item) => item.add), ['1', '3', '1', '3', '2']);
  assert.deepEqual([node.items[0].id, node.items[1].id], [node.items[2].id, node.items[3].id]);
});

test('a batch goes on after an item of unknown outcome, but not after a part that no node has served', async (t) => {
  const lost = problem(504, 'outcome_unknown', { repeatable: false });
  const node = await mock(t, (items) => (items.length === 1 ? lost : 'ok'));
  const outcomes = await connect(t, [node]).batch([Operation.add('h'), Operation.take('h'), ...puts(1000)]);
  assert.deepEqual(outcomes.flatMap(({ succeeded }, index) => (succeeded ? [] : index)), [1]);
  const proxy = await mock(t, 502);
  await connect(t, [proxy], { retryWrites: false }).batch(puts(1000));
  assert.equal(proxy.items.length, 256);
});

test('in a batch, the size limit is for each result', async (t) => {
  const kv = connect(t, [await mock(t, { value: 'x'.repeat(500) })], { maxAnswerBytes: 1000 });
  const outcomes = await kv.batch(['a', 'b', 'c'].map((key) => Operation.get(key)));
  assert.deepEqual(outcomes.map(({ entry }) => entry?.value.length), [500, 500, 500]);
});

test('a read that is too large does not leave the writes of its batch in doubt', async (t) => {
  const node = await mock(t, (items) => (items.some(({ op }) => op === 'get') ? { value: 'x'.repeat(1000) } : 'ok'));
  const outcomes = await connect(t, [node], { maxAnswerBytes: 1000, retryWrites: false }).batch([Operation.get('a'), Operation.add('b')]);
  assert.deepEqual(outcomes.map(({ failure }) => failure?.code), ['too_large', undefined]);
});

test('closing waits for updates and batches, and refuses new ones', async (t) => {
  const kv = connect(t, [await mock(t)]);
  const [update, batch, closed] = [kv.update('k', (value) => value + 1), kv.batch(puts(300)), kv.close()];
  await Promise.all([kv.update('k', () => 3), kv.batch(puts(1))].map((late) => assert.rejects(late, { code: 'closed' })));
  await closed;
  assert.equal(await Promise.race([update, 'running']), 2);
  assert((await batch).every((outcome) => outcome.succeeded));
});

test('an update whose function hangs lets others pass, and ends with its signal or timeout', async (t) => {
  const [kv, abort, hang] = [connect(t, [await mock(t)]), new AbortController(), () => new Promise(() => {})];
  const hung = kv.update('k', hang, { signal: abort.signal });
  assert.equal(await kv.update('k', () => 2, { timeout: 10_000 }), 2);
  abort.abort();
  await assert.rejects(hung, { name: 'AbortError' });
  await assert.rejects(kv.update('k', hang, { timeout: 300 }), UnavailableError);
});

test('an aborted batch tells which writes were sent', async (t) => {
  const abort = new AbortController();
  const kv = connect(t, [await mock(t, async () => abort.abort())]);
  const outcomes = await kv.batch(puts(300), { signal: abort.signal });
  const expected = [...Array(256).fill('UnknownOutcomeError'), ...Array(44).fill('UnavailableError')];
  assert.deepEqual(outcomes.map(({ failure }) => failure?.name), expected);
});

test('waiting calls and responses have limits', async (t) => {
  const kv = connect(t, [await mock(t)], { connections: 1, waitQueue: 1 });
  await Promise.all([kv.get('k'), kv.get('k'), assert.rejects(kv.get('k'), /waitQueue/)]);
  await assert.rejects(connect(t, [await mock(t)], { maxAnswerBytes: 10 }).get('k'), /maxAnswerBytes/);
});

test('ids get a new name when the cluster\'s clock is set back', () => {
  const ids = new WriteIds();
  ids.hear(1_800_000_000_000, performance.now());
  const [name, born] = [ids.name, ids.tick()];
  ids.hear(1_700_000_000_000, performance.now());
  assert(ids.name !== name && ids.tick() < born);
});

test('doubling a long window leaves time for another attempt', () => {
  const lengths = [[250, 4500], [2000, 4500], [3000, 4500], [650, 1350]].map(([window, remaining]) => {
    /** @type {any} */
    const cluster = { writeIds: new WriteIds(), queuedCalls: new Set(), settings: { retryWrites: true } };
    cluster.writeIds.hear(1_800_000_000_000, performance.now());
    const write = new RetryableWrite(cluster, InternalOperation.put('k', 1));
    write.concurrentCalls = new Map();
    write.beginAttempt({}, { window: 200, remaining: 5000 });
    return windowLength(JSON.parse(`{${write.beginAttempt({}, { window, remaining })}}`));
  });
  assert.deepEqual(lengths, [500, 2250, 3000, 1300]);
});

test('a write under a new name does not lower the done of a retry', () => {
  const writeIds = new WriteIds();
  /** @type {any} */
  const cluster = { writeIds, queuedCalls: new Set(), transport: {}, settings: { retryWrites: true } };
  const [write, other] = [0, 1].map(() => new RetryableWrite(cluster, InternalOperation.add('k')));
  const [first, retry, limits] = [{}, {}, { window: 100, remaining: 1000 }];
  write.concurrentCalls = new Map([[{ write: other }, null]]);
  writeIds.hear(1_800_000_000_000, performance.now());
  /** @param {object} attempt */
  const doneOf = (attempt) => JSON.parse(`{${write.beginAttempt(attempt, limits)}}`).done;
  const done = doneOf(first);
  writeIds.hear(1_700_000_000_000, performance.now());
  other.beginAttempt({}, limits);
  assert.equal(doneOf(retry), done);
  write.recordNotApplied(first);
  write.recordNotApplied(retry);
  assert(doneOf({}) < done);
});

test('only integers that a number would round become bigints', () => {
  const text = '[9007199254740991,-9007199254740992,0.1234567890123456,1e+21,"\\" 12345678901234567890",{"12345678901234567890":1}]';
  assert.deepEqual(parse(text), JSON.parse(text).fill(-9007199254740992n, 1, 2));
  assert.equal(stringify(parse(text)), text);
});

test('a large number stays that number', () => {
  const numbers = [2 ** 60, -(2 ** 53), 1e300, 2n ** 60n];
  assert.deepEqual(parse(stringify(numbers)), numbers);
});

test('a value that JSON would turn into something else is refused', () => {
  for (const value of [new Blob(['x']), [new ArrayBuffer(1)], { a: new Uint8Array(1) }, { a: Buffer.of(1) }, /x/, new Set(), [NaN]]) {
    assert.throws(() => Operation.put('k', value), /JSON cannot hold \w+;/);
  }
  assert.equal(stringify([new Date(0), Object.create(null), new (class { a = null; })()]), '["1970-01-01T00:00:00.000Z",{},{"a":null}]');
});

test('a copy of an entry has its value, or else its siblings', async (t) => {
  const kv = connect(t, [await mock(t, 'ok', { siblings: [{ value: 1 }, { value: 2 }] })]);
  const [single, several] = [await kv.getEntry('k'), await kv.getEntry('k')];
  assert.deepEqual([{ ...single }.value, JSON.parse(JSON.stringify(single)).value, { ...several }.siblings], [1, 1, [1, 2]]);
  assert.throws(() => several?.value, { name: 'SiblingsError' });
});

test('a token function is asked again, and its failure keeps the previous token', async (t) => {
  const [node, tokens] = [await mock(t), ['old\n', undefined, 'new']];
  const kv = connect(t, [node], { token: async () => tokens.shift() ?? assert.fail('no token') });
  await until(async () => await kv.get('k') && node.items.at(-1)?.authorization === 'Bearer new');
  assert.deepEqual([...new Set(node.items.map((item) => item.authorization))], ['Bearer old', 'Bearer new']);
});

test('no error shows a token', async (t) => {
  const { url } = await mock(t, 413);
  /** @type {[string, (string | (() => string))?][]} */
  const cases = [[url, 's3cret'], [url, 's3cret\nmore'], [url, () => 's3cret ü'], [`http://me:s3cret@${url}`], [`${url}/?token=s3cret`]];
  for (const [address, token] of cases) {
    const put = async () => connect(t, address, { token }).put('k', 1);
    await assert.rejects(put, (error) => !inspect(error, { depth: 9 }).includes('s3cret'));
  }
  assert.doesNotMatch(inspect(connect(t, url, { token: 's3cret' }), { depth: 9, showHidden: true }), /s3cret/);
});

test('a lock is lost when its lease cannot be renewed', async (t) => {
  const node = await mock(t, 'ok', 'hang');
  const pass = stopBothClocks(t);
  const lock = await connect(t, [node]).lock('report', { lease: 1000, margin: 7000 });
  await until(() => node.items.length > 1);
  pass(1000);
  assert.match(await lock.lost(), /not renewed in time/);
  assert(!lock.isHeld() && lock.signal.aborted);
  assert.deepEqual([node.items[0].ttl, node.items[0].ifNoneMatch, node.items[1].ifMatch], ['8000ms', '*', 'e']);
});

test('a renewal without an id leaves a node that hangs, well within the lease', async (t) => {
  const node = await mock(t, MISSING, 'ok', 'hang', 'ok');
  /** @type {import('kvorum').LockOptions} */
  const options = { lease: 3000 };
  const pass = stopBothClocks(t);
  const timers = t.mock.method(globalThis, 'setTimeout');
  const lock = await connect(t, [node], { retryWrites: false }).lock('report', options);
  pass(1000);
  await until(() => node.items.length > 3 || !lock.isHeld());
  // The hanging renewal was given a quarter of the lease.
  assert(lock.isHeld() && timers.mock.calls.some(({ arguments: [, delay] }) => delay === 750));
});

test('a short sleep renews a lock within a second, and a long one ends it without the cluster', async (t) => {
  const node = await mock(t, MISSING, 'ok', 'drop', 'ok', 'drop');
  let wall = Date.now();
  t.mock.method(Date, 'now', () => wall);
  const lock = await connect(t, [node], { retryWrites: false }).lock('report', { lease: 600_000 });
  const timers = t.mock.method(globalThis, 'setTimeout');
  await until(() => timers.mock.calls.some(({ arguments: [, delay] }) => delay === 500));
  assert.equal(node.items.length, 2);

  wall += 300_000;
  await until(() => node.items.length > 3 || !lock.isHeld());
  wall -= 86_400_000;
  assert(lock.isHeld());

  wall += 86_400_000 + 600_000;
  assert(!lock.isHeld());
  assert.match(await lock.lost(), /not renewed in time/);
});
