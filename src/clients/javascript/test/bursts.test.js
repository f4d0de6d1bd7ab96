// Many calls at once, against the real nodes that .ci/languages starts.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { connect, LONG, newKey, setting } from './support.js';

test('a burst of 10,000 calls is admitted, and its reads follow its writes', async (t) => {
  const kv = connect(t, setting('TEST_NODES'), { timeout: 4 * LONG });
  const prefix = newKey();
  const numbers = [...Array(5000).keys()];
  const writes = numbers.map((number) => kv.put(prefix + number, number));
  const reads = numbers.map((number) => kv.get(prefix + number));
  await Promise.all([...writes, ...reads]);
  assert.deepEqual(await Promise.all(reads), numbers);
});

test('puts to one key apply in order', async (t) => {
  const kv = connect(t);
  const key = newKey();
  const writes = [...Array(50).keys()].map((number) => kv.put(key, number));
  assert.equal(await kv.get(key), 49);
  await Promise.all(writes);
});

test('an invalid call does not fail the others of its request', async (t) => {
  const kv = connect(t);
  const calls = [
    kv.put(newKey(), 1),
    kv.put('\uD800', 1),
    kv.put('', 1),
    kv.put(newKey(), 1, { w: 'some' }),
    kv.put(newKey(), 1),
  ];
  const results = await Promise.all(
    calls.map((call) =>
      call.then(
        () => 'ok',
        ({ name }) => name,
      ),
    ),
  );
  assert.deepEqual(results, ['ok', 'RejectedError', 'RejectedError', 'RejectedError', 'ok']);
});
