// Mock nodes that answer as a script says, and the real nodes that .ci/languages starts.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Kvorum, Operation } from 'kvorum';

/** @import { TestContext } from 'node:test' */
/** @typedef {Record<string, any>} Json */
/**
 * A node's result for all items, or an array of one for each; a proxy's status; 'ok', 'drop', 'cut' or 'hang'; or a
 * function of the items that yields one of these. A Buffer is a body in the detached form.
 * @typedef {Json | number | string | ((items: Json[]) => any)} Step
 */

// So long that no deadline decides a test.
export const LONG = 30_000;

/** A key or prefix that no other test uses. */
export const newKey = () => `test/${randomUUID()}/`;

/** @param {string} name */
export const setting = (name) => process.env[name] ?? assert.fail(`${name} is not set; run .ci/languages javascript`);

/** @param {number} status @param {string} code */
export const problem = (status, code, facts = {}) =>
  ({ type: `urn:kvorum:problem:${code}`, status, code, detail: `Refused as ${code}`, ...facts });

/** @param {string} name */
export const event = (name, data = {}, id = '') => `event: ${name}\n${id && `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;

/** @param {() => unknown} condition */
export async function until(condition) {
  for (const deadline = performance.now() + LONG; !await condition(); await setTimeout(5)) {
    assert(performance.now() < deadline, 'the condition never held');
  }
}

/** @template T @param {AsyncIterable<T>} items */
export async function all(items) {
  const list = [];
  for await (const item of items) list.push(item);
  return list;
}

/** @param {TestContext} t @param {string | MockNode[]} nodes @param {ConstructorParameters<typeof Kvorum>[1]} [settings] */
export function connect(t, nodes = setting('TEST_NODES'), settings = {}) {
  const kv = new Kvorum(typeof nodes === 'string' ? nodes : nodes.map((node) => node.url), { timeout: LONG, ...settings });
  t.after(() => kv.close());
  return kv;
}

/** @param {string} code @param {string} key */
export const program = (code, key, nodes = setting('TEST_NODES')) => spawn(process.execPath, ['--input-type=module', '--eval', `
  import { Kvorum } from '${new URL('../src/node.js', import.meta.url)}';
  const [kv, key] = [new Kvorum('${nodes}', { timeout: ${LONG} }), '${key}'];
  ${code}`], { stdio: ['pipe', 'pipe', 'inherit'], timeout: LONG });

/** @param {Kvorum} kv */
export const fillQuota = (kv) =>
  until(async () => !(await kv.batch([Operation.put(`full:${newKey()}`, 'x', { w: 'all' })]))[0].succeeded);

/**
 * Stops the monotonic clock. The result moves it on.
 * @param {TestContext} t
 */
export function stopClock(t) {
  // With a fraction, a sum of whole milliseconds could be rounded down.
  let time = Math.ceil(performance.now());
  t.mock.method(performance, 'now', () => time);
  return (/** @type {number} */ millis) => void (time += millis);
}

/**
 * A lease is renewed early if only the wall clock runs. The result moves the monotonic clock on.
 * @param {TestContext} t
 */
export function stopBothClocks(t) {
  const wall = Date.now();
  t.mock.method(Date, 'now', () => wall);
  return stopClock(t);
}

/** @param {TestContext} t @param {Step[]} script */
export async function mock(t, ...script) {
  const node = new MockNode(script.length ? script : ['ok']);
  await once(node.server.listen(0, '127.0.0.1'), 'listening');
  node.url = `127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (node.server.address()).port}`;
  t.after(() => node.end());
  return node;
}

/** Answers each batch by the next step of its script, and then by the last one. Its clock is ten minutes behind. */
export class MockNode {
  url = '';
  hasIds = true;
  sick = false;
  frozen = false;
  /** @type {Step} */
  probeStep = 'ok';
  /** @type {unknown[]} the Authorization header of each */
  emptyBatches = [];
  /** @type {Json[]} */
  items = [];
  /** @type {number[][]} the X-Kvorum-Queue-Ms and X-Kvorum-Waited-Ms of each batch that has them */
  waits = [];
  /** How many requests that were hanging have been closed. */
  hangUps = 0;
  /** @type {unknown[][]} */
  watches = [];
  /**
   * Its event stream, which stays open unless it has null at its end, or the status that refuses a watch.
   * @type {(string | null)[] | number}
   */
  stream = [];
  server = createServer((request, response) => void this.#handle(request, response));

  /** @param {Step[]} script */
  constructor(script) {
    this.script = script;
  }

  millis() {
    return Date.now() - 600_000;
  }

  end() {
    this.server.close().closeAllConnections();
  }

  /** @param {import('node:http').IncomingMessage} request @param {import('node:http').ServerResponse} response */
  async #handle(request, response) {
    const items = (await text(request)).split('\n').filter(Boolean).map((line) => JSON.parse(line));
    this.items.push(...items.map((item) => ({ ...item, authorization: request.headers.authorization })));
    const { 'x-kvorum-queue-ms': queue, 'x-kvorum-waited-ms': waited } = request.headers;
    if (queue) this.waits.push([Number(queue), Number(waited)]);
    if (this.frozen) return;
    if (this.sick) response.setHeader('X-Kvorum-Sick', 'isolated');
    if (request.url?.includes('watch=true')) {
      this.watches.push([request.url, request.headers['last-event-id']]);
      if (typeof this.stream === 'number') return response.writeHead(this.stream).end('<html>');
      response.writeHead(200, { 'Content-Type': 'text/event-stream' });
      return this.stream.forEach((piece) => (piece === null ? response.end() : response.write(piece)));
    }
    let step = items.length && this.script.length > 1 ? this.script.shift() : this.script[0];
    if (!items.length) step = request.method === 'POST' ? 'ok' : this.probeStep;
    if (!items.length && request.method === 'POST') this.emptyBatches.push(request.headers.authorization);
    if (typeof step === 'function') step = await step(items);
    if (typeof step === 'number') return response.writeHead(step).end('{"code":"not_found","status":404}');
    if (Buffer.isBuffer(step)) return response.writeHead(200, { 'Content-Type': 'application/vnd.kvorum.detached' }).end(step);
    if (step === 'drop') return response.destroy();
    if (step === 'hang') return response.on('close', () => this.hangUps++);
    if (this.hasIds) response.setHeader('X-Kvorum-Time', this.millis());
    const result = typeof step === 'object' ? step : { status: 200, value: 1, etag: 'e', timestamp: `${this.millis()}.00000` };
    const lines = items.map(({ key }, index) => `${JSON.stringify({ ...Array.isArray(result) ? result[index] : result, key })}\n`);
    response.write(lines.join(''), () => step === 'cut' && response.destroy());
    if (step !== 'cut') response.end();
  }
}
