// The retry cases that the Python client runs too. The file of cases describes its own format.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Operation } from 'kvorum';
import { connect, mock, problem, stopClock } from './support.js';

/** @import { Kvorum, KvorumError } from 'kvorum' */
/** @import { Json, Step } from './support.js' */

const { cases } = JSON.parse(
  readFileSync(new URL('../../retry-cases.json', import.meta.url), 'utf8'),
);
const SUCCESS = { status: 200, value: 1, etag: 'e', timestamp: '1.00000' };

/** @type {(step: any) => Step} */
function toStep(step) {
  if (Array.isArray(step)) return step.map((item) => (item === 'ok' ? SUCCESS : toStep(item)));
  return typeof step === 'object' ? problem(step.status, step.code, step) : step;
}

/** @param {Json} operation */
function expand({ op, key, valueBytes = 1, times = 1, expect }) {
  const value = op === 'put' ? ['x'.repeat(valueBytes)] : [];
  return Array.from({ length: times }, (_, index) => ({
    op,
    args: [key.replace('#', index), ...value],
    expect,
  }));
}

/** @param {KvorumError} [error] */
const describe = (error) => (error ? `${error.name} ${error.code}` : 'ok');

/** @type {(kv: Kvorum, call: Json) => Promise<void>} */
async function checkCall(kv, call) {
  if (call.batch) {
    const operations = /** @type {Json[]} */ (call.batch).flatMap(expand);
    const outcomes = await kv.batch(
      operations.map(({ op, args }) => Object(Operation)[op](...args)),
    );
    assert.deepEqual(
      outcomes.map(({ failure }) => describe(failure)),
      operations.map(({ expect }) => expect),
    );
    return;
  }
  for (const { op, args, expect } of expand(call)) {
    const result = Object(kv)[op](...args);
    assert.equal(await result.then(() => 'ok', describe), expect);
  }
}

/** @type {(requests: Json[], expected: Json[]) => void} */
function checkRequests(requests, expected) {
  const outline = (/** @type {Json} */ { node, count, items }) => [node, count ?? items.length];
  assert.deepEqual(requests.map(outline), expected.map(outline));
  const ids = [...new Set(requests.flatMap(({ items }) => items).flatMap(({ id }) => id ?? []))];
  for (const [index, { items = [] }] of expected.entries()) {
    for (const [position, { windowMillis, ...members }] of items.entries()) {
      const { key, id, first = false, window } = requests[index].items[position];
      const seen = {
        key,
        id: id ? 'ABCDEFGH'[ids.indexOf(id)] : null,
        first,
        window: Boolean(window),
      };
      assert.deepEqual(seen, { ...seen, ...members });
      if (!windowMillis) continue;
      const [opens, closes] = window.split('-').map(Number).map(Math.floor);
      assert(windowMillis[0] <= closes - opens && closes - opens <= windowMillis[1], window);
    }
  }
}

/** @param {Json[]} items */
function checkWindows(items) {
  const lastClose = new Map();
  for (const { id, window } of items.filter((item) => item.window)) {
    const [opens, closes] = window.split('-');
    assert(opens >= (lastClose.get(id) ?? ''), `the windows of ${id} overlap`);
    lastClose.set(id, closes);
  }
}

for (const {
  name,
  nodes: scripts,
  nodesReportTime = true,
  retryWrites,
  calls,
  ...expected
} of cases) {
  test(name, async (t) => {
    /** @type {Json[]} */
    const requests = [];
    const nodes = [];
    for (const [index, script] of scripts.entries()) {
      const node = await mock(t, (items) => {
        requests.push({ node: index, items });
        return toStep(script.length > 1 ? script.shift() : script[0]);
      });
      node.hasIds = nodesReportTime;
      nodes.push(node);
    }
    // On a slow machine, the client would otherwise hedge.
    stopClock(t);
    const kv = connect(t, nodes, { retryWrites });
    for (const call of calls) await checkCall(kv, call);
    if (expected.requests) checkRequests(requests, expected.requests);
    if (expected.maxRequests)
      assert(requests.length <= expected.maxRequests, `${requests.length} requests`);
    checkWindows(requests.flatMap(({ items }) => items));
  });
}
