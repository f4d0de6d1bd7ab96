// The cases that the Python client runs too. Their file explains its format.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createEndpoints, healthiest, WatchHealth } from '../src/endpoints.js';
import { stopClock } from './support.js';

/** @type {{ cases: Record<string, [string, ...any[]][]> }} */
const { cases } = JSON.parse(readFileSync(new URL('../../failover-cases.json', import.meta.url), 'utf8'));

for (const [name, script] of Object.entries(cases)) {
  test(name, (t) => {
    const endpoints = createEndpoints(['http://a', 'http://b', 'http://c']);
    const numbers = (/** @type {typeof endpoints} */ some) => some.map((each) => endpoints.indexOf(each));
    let watch = new WatchHealth(endpoints[0]);
    /** @type {Record<string, (...values: any[]) => unknown>} */
    const events = {
      wait: stopClock(t),
      fail: (at) => endpoints[at].recordFailure(),
      abandon: (at, millis) => endpoints[at].recordFailure(millis),
      disconnect: (at) => endpoints[at].recordDisconnect(),
      respond: (at, { status = 200, sick = false, probe = false, took = 0 } = {}) =>
        endpoints[at].recordResponse({ status, saysSick: sick, isProbe: probe, sentAt: performance.now() - took }),
      probe: (at) => assert(endpoints[at].beginProbe(0)),
      pass: (at) => (events.respond(at, { probe: true }), endpoints[at].endProbe({ isAnswered: true })),
      miss: (at) => endpoints[at].endProbe({ isAnswered: false }),
      watch: (at) => (watch = new WatchHealth(endpoints[at])),
      sync: () => watch.recordSync(),
    };
    /** @type {typeof events} */
    const verdicts = {
      counts: () => endpoints.map(({ failures }) => failures),
      first: () => endpoints.indexOf(healthiest(endpoints)),
      due: () => numbers(endpoints.filter((each) => each.needsRecoveryProbe)),
      review: (at) => numbers(endpoints[at].reviewSilence()),
      moves: (from, to) => endpoints[to].isBetterThan(endpoints[from]),
      reconnects: (at) => endpoints[at].tryReconnect(),
      leaves: (state) => watch.shouldLeave({ isOpen: state === 'open' }),
    };
    for (const [index, [step, ...values]] of script.entries()) {
      if (step in events) events[step](...values);
      else assert.deepEqual({ index, [step]: verdicts[step](...values) }, { index, [step]: values.at(-1) });
    }
  });
}
