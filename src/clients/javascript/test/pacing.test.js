// Clients that update one key in a loop, in simulated time.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Pacing } from '../src/pacing.js';
import { connect, mock, stopClock } from './support.js';

const SEED = 7;
const TIMEOUT = 5000;

/**
 * Returns how long the slowest of 5,000 updates took.
 * @param {number[]} attemptTimes one for each client
 */
function simulate(attemptTimes) {
  const clients = attemptTimes.map((attemptTime) => ({
    attemptTime,
    pacing: new Pacing(),
    calledAt: 0,
    startedAt: 0,
    endedAt: attemptTime,
  }));
  let writtenAt = 0;
  let slowest = 0;
  for (let updates = 0; updates < 5000;) {
    const [client] = clients.sort((a, b) => a.endedAt - b.endedAt);
    let time = client.endedAt;
    slowest = Math.max(slowest, time - client.calledAt);
    if (writtenAt > client.startedAt) {
      time += client.pacing.recordConflict(client);
    } else {
      client.pacing.recordWrite(client);
      client.calledAt = time;
      writtenAt = time;
      updates++;
    }
    client.startedAt =
      time + client.pacing.takePause({ time, remaining: client.calledAt + TIMEOUT - time });
    client.endedAt = client.startedAt + client.attemptTime * (0.75 + Math.random() / 2);
  }
  return slowest;
}

for (const attemptTimes of [
  [5, 5, 5, 5],
  [5, 5, 5, 25],
  [4, 40],
]) {
  test(`no update starves when attempts take ${attemptTimes} ms (seed ${SEED})`, (t) => {
    const { random } = Math;
    t.after(() => Object.assign(Math, { random }));
    let state = SEED;
    Math.random = () => {
      state = (state * 48_271) % 0x7fffffff;
      return state / 0x7fffffff;
    };
    const slowest = simulate(attemptTimes);
    assert(slowest < TIMEOUT, `an update took ${slowest} ms`);
  });
}

test('a client that loops on a key pauses between its calls', async (t) => {
  const kv = connect(t, [await mock(t)]);
  const advance = stopClock(t);
  t.mock.method(Math, 'random', () => 0.5);
  const timers = t.mock.method(globalThis, 'setTimeout');
  for (let call = 0; call < 5; call++) await kv.update('k', () => advance(77) ?? 2);
  assert.equal(timers.mock.calls.filter(({ arguments: [, delay] }) => delay === 77).length, 1);
});

for (const [attemptTime, idleTime, every] of [
  [25, 60, 5],
  [25, 100, 1],
  [300, 600, 2],
]) {
  test(`conflicts cause no pause if updates are ${idleTime} ms apart`, () => {
    const pacing = new Pacing();
    let time = 0;
    const attempt = () => ({ startedAt: time, endedAt: (time += attemptTime) });
    for (let update = 0; update < 100; update++) {
      assert.equal(pacing.takePause({ time, remaining: TIMEOUT }), 0);
      if (update % every === 0) pacing.recordConflict(attempt());
      pacing.recordWrite(attempt());
      time += idleTime;
    }
  });
}
