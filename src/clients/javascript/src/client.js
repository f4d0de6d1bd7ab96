// The client's methods.

import { Call, run, send, whether } from './call.js';
import { parseEndpoints } from './endpoints.js';
import { checkOptions, ConditionFailedError, KvorumError, LockHeldError, RejectedError, UnavailableError } from './errors.js';
import { stringify } from './json.js';
import { FencedLock } from './lock.js';
import { Mirror } from './mirror.js';
import { encode, Entry, EXPIRY_OPTIONS, Operation, Outcome } from './operations.js';
import { Queues } from './queues.js';
import { backoff, millis, now, wait } from './time.js';
import { Token } from './token.js';
import { Transport } from './transport.js';
import { Follower, Watch } from './watch.js';

/** @import { CallOptions } from './call.js' */
/** @import { LockOptions } from './lock.js' */
/** @import { AddOptions, ExpiryOptions, ReadOptions, WriteOptions } from './operations.js' */
/** @import { WatchEvent, WatchOptions } from './watch.js' */
/** @typedef {CallOptions & { after?: string }} ListOptions */
/**
 * @typedef {object} Settings
 * @property {number} [timeout] the deadline of a call, including failover
 * @property {string | (() => string | Promise<string>)} [token] a token or JWT, or a function that is asked for it once a second
 * @property {number} [connections] how many calls are sent at once
 * @property {number} [waitQueue] how many further calls may wait
 * @property {boolean} [retryWrites] whether writes of unknown outcome are repeated
 * @property {number} [maxAnswerBytes] the largest result, page or event
 * @property {(url: string, init: import('./transport.js').FetchOptions) => Promise<Response>} [fetch] it must not repeat requests
 */

/** What the function of an update returns to delete the key. */
export const DELETE = Symbol('kvorum.DELETE');

// A node runs this many items at once, and the size passes nginx's default limit.
const MAX_PART_ITEMS = 256;
const MAX_PART_BYTES = 512 << 10;
// How long the function of an update may hold up the client's other updates of the key. It doubles, so that a slow one finishes too.
const FIRST_TURN = 200;

/**
 * Splits a batch into parts that name no key twice, so that a repeat cannot overtake a later operation on its key. Reads get parts of
 * their own, so that a large response cannot leave writes unconfirmed.
 * @param {Operation[]} operations
 */
function* partsOf(operations) {
  let [parts, seen, count, size] = [/** @type {number[][]} */ ([]), new Map(), 0, 0];
  for (const [index, { op, key, bytes }] of operations.entries()) {
    if (count === MAX_PART_ITEMS || size + bytes > MAX_PART_BYTES) {
      yield* parts.filter(Boolean);
      [parts, seen, count, size] = [[], new Map(), 0, 0];
    }
    [count, size] = [count + 1, size + bytes];
    seen.set(key, (seen.get(key) ?? -1) + 1);
    (parts[2 * seen.get(key) + Number(op === 'get')] ??= []).push(index);
  }
  yield* parts.filter(Boolean);
}

/**
 * A client of a Kvorum cluster. It connects lazily. A string is stored as text, a Uint8Array as bytes, and any other value as JSON.
 * Durations are milliseconds.
 */
export class Kvorum {
  #transport;
  #updates = new Queues();

  /** @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080' @param {Settings} [settings] */
  constructor(endpoints = 'localhost:8080', settings = {}) {
    checkOptions(settings, ['timeout', 'token', 'connections', 'waitQueue', 'retryWrites', 'maxAnswerBytes', 'fetch']);
    const { timeout = 5000, token, connections = 32, waitQueue = 10_000, retryWrites = true, maxAnswerBytes = 128 << 20 } = settings;
    if (!(Number.isInteger(connections) && connections >= 1 && waitQueue >= 0)) {
      throw new RangeError(`connections must be at least 1 and waitQueue at least 0, got ${connections} and ${waitQueue}`);
    }
    const fetch = settings.fetch ?? ((url, init) => globalThis.fetch(url, init));
    const checked = { timeout: millis('timeout', timeout), connections, waitQueue, retryWrites, maxAnswerBytes, fetch };
    this.#transport = new Transport(parseEndpoints(endpoints, false), checked, new Token(token));
  }

  /** @param {CallOptions} options @param {(options: any) => Operation} operation */
  async #run(options, operation) {
    if (typeof options !== 'object') throw new TypeError(`Options must be an object, got a ${typeof options}`);
    const { timeout, signal, ...others } = options;
    checkOptions({ signal }, ['signal']);
    return this.#transport.admit(() => run(this.#transport, operation(others), { timeout, signal }));
  }

  /**
   * The key's value, or undefined if it has none.
   * @param {string} key @param {ReadOptions & CallOptions} [options] @returns {Promise<any>}
   */
  async get(key, options) {
    return (await this.getEntry(key, options))?.value;
  }

  /**
   * The key's value with its ETag and expiry, or undefined.
   * @param {string} key @param {ReadOptions & CallOptions} [options]
   */
  getEntry(key, options = {}) {
    return this.#run(options, (others) => Operation.get(key, others));
  }

  /**
   * Writes a value. Throws ConditionFailedError if a condition among the options is not met.
   * @param {string} key @param {unknown} value @param {WriteOptions & CallOptions} [options]
   */
  put(key, value, options = {}) {
    return /** @type {Promise<Entry>} */ (this.#run(options, (others) => Operation.put(key, value, others)));
  }

  /**
   * Writes only if the key has no value, and returns whether it did.
   * @param {string} key @param {unknown} value @param {ExpiryOptions & CallOptions} [options]
   */
  putIfAbsent(key, value, options = {}) {
    return whether(this.#run(options, (others) => Operation.put(key, value, { ...others, ifAbsent: true })));
  }

  /**
   * Writes only if the value still has this ETag, and returns whether it did.
   * @param {string} key @param {string | undefined} etag @param {unknown} value @param {ExpiryOptions & CallOptions} [options]
   */
  replace(key, etag, value, options = {}) {
    return whether(this.#run(options, (others) => Operation.put(key, value, { ...others, ifMatch: etag })));
  }

  /**
   * Deletes only if the value still has this ETag, and returns whether it did.
   * @param {string} key @param {string | undefined} etag @param {CallOptions} [options]
   */
  remove(key, etag, options) {
    return whether(this.delete(key, { ...options, ifMatch: etag }));
  }

  /**
   * Deletes a key. Deleting a missing key succeeds.
   * @param {string} key @param {WriteOptions & CallOptions} [options]
   */
  async delete(key, options = {}) {
    await this.#run(options, (others) => Operation.delete(key, others));
  }

  /**
   * Sets the expiry to `ttl` or `expires`, or removes it if there is neither. Returns false if the key has no value.
   * @param {string} key @param {WriteOptions & CallOptions} [options]
   */
  async expire(key, options = {}) {
    return Boolean(await this.#run(options, (others) => Operation.expire(key, others)));
  }

  /**
   * Adds atomically, and returns the sum: a bigint beyond the safe integers. Throws ConditionFailedError beyond `min` or `max`.
   * @param {string} key @param {number | bigint} [amount] @param {AddOptions & CallOptions} [options] @returns {Promise<number | bigint>}
   */
  async add(key, amount = 1, options = {}) {
    return (await this.#run(options, (others) => Operation.add(key, amount, others)))?.value;
  }

  /**
   * Deletes a key and returns its value, which only one caller gets. The others get undefined.
   * @param {string} key @param {WriteOptions & CallOptions} [options] @returns {Promise<any>}
   */
  async take(key, options = {}) {
    return (await this.#run(options, (others) => Operation.take(key, others)))?.value;
  }

  /**
   * Changes a value atomically, and returns the new one. It keeps its expiry unless the options set one.
   * @param {string} key
   * @param {(value: any) => unknown} change gets the value or undefined, and returns the new value or DELETE. It can run several times
   * @param {ExpiryOptions & CallOptions} [options]
   * @returns {Promise<any>}
   */
  async update(key, change, options = {}) {
    checkOptions(options, [...EXPIRY_OPTIONS, 'timeout', 'signal']);
    return this.#transport.admit(() => this.#update(key, change, options));
  }

  /** @param {string} key @param {(value: any) => unknown} change @param {ExpiryOptions & CallOptions} options */
  async #update(key, change, options) {
    const { timeout = this.#transport.settings.timeout, signal } = options;
    const deadline = now() + millis('timeout', timeout);
    let [turn, turnLength] = [this.#updates.join(key), FIRST_TURN];
    const changeInTime = async (/** @type {unknown} */ value) => {
      const changed = Promise.resolve(change(value));
      if (!await wait(changed, Math.min(turnLength, deadline - now()), signal)) turn.leave();
      if (await wait(changed, deadline - now(), signal)) return changed;
      throw new UnavailableError(`The update was not applied: its function did not finish within the timeout of ${timeout} ms`);
    };
    try {
      for (let attempt = 0; await wait(turn.ready, deadline - now(), signal); attempt++) {
        const pause = backoff(attempt, 4, 200);
        try {
          return await this.#updateOnce(key, changeInTime, options);
        } catch (failure) {
          if (!(failure instanceof ConditionFailedError || failure instanceof UnavailableError) || now() + pause > deadline) throw failure;
        }
        await wait(null, pause, signal);
        if (!turn.members.size) [turn, turnLength] = [this.#updates.join(key), 2 * turnLength];
      }
      throw new UnavailableError('The update was not applied: it timed out behind this client\'s other updates of the key');
    } finally {
      turn.leave();
    }
  }

  /** @param {string} key @param {(value: any) => unknown} change @param {ExpiryOptions & CallOptions} options */
  async #updateOnce(key, change, { timeout, signal, ...expiry }) {
    // Each request gets the whole timeout, because a write with only the last milliseconds would have an unknown outcome.
    const call = (/** @type {Operation} */ operation) => run(this.#transport, operation, { timeout, signal });
    const entry = await call(Operation.get(key, { linearizable: true }));
    // The function may change its argument.
    const stored = entry && stringify(encode(entry.value));
    const value = await change(entry?.value);
    if (value === undefined && entry) throw new TypeError('The function of update() returned nothing. Return the new value, or DELETE');
    if (value === undefined || value === DELETE) return entry && call(Operation.delete(key, { ifMatch: entry.etag, w: expiry.w }));
    const keepTtl = (expiry.ttl ?? expiry.expires ?? undefined) === undefined;
    if (!entry) {
      await call(Operation.put(key, value, { ...expiry, ifAbsent: true }));
    } else if (!keepTtl || stringify(encode(value)) !== stored) {
      const sameKind = [value, entry.value].every((each) => typeof each === 'string') || [value, entry.value].every(ArrayBuffer.isView);
      await call(Operation.put(key, value, { ...expiry, ifMatch: entry.etag, keepTtl, ...sameKind && { contentType: entry.contentType } }));
    }
    return value;
  }

  /**
   * Runs any number of operations, and returns their outcomes in order, also after an abort. It is no transaction, and the timeout is for
   * each part.
   * @param {Iterable<Operation>} operations @param {CallOptions} [options]
   */
  async batch(operations, options = {}) {
    checkOptions(options, ['timeout', 'signal']);
    const listed = [...operations];
    if (!listed.every((each) => each instanceof Operation)) throw new TypeError('A batch takes operations such as Operation.get(key)');
    return this.#transport.admit(() => this.#batch(listed, options));
  }

  /** @param {Operation[]} listed @param {CallOptions} options */
  async #batch(listed, options) {
    /** @type {Outcome[]} */
    const outcomes = [];
    let reason = '';
    for (const part of partsOf(listed)) {
      const call = new Call(this.#transport, part.map((index) => listed[index]), options);
      (await call.run()).forEach((result, at) => { outcomes[part[at]] = new Outcome(listed[part[at]], result); });
      const { failure } = outcomes[part[0]];
      reason = failure?.message ?? '';
      // Each further part would wait for its timeout, or count as another failed login.
      if (!call.answered && (!(failure instanceof RejectedError) || [401, 429].includes(failure.status))) break;
    }
    const unsent = new UnavailableError(`The operation was not sent, because earlier ones in its batch failed: ${reason}`);
    return listed.map((operation, index) => outcomes[index] ?? new Outcome(operation, unsent));
  }

  /** @param {string} prefix @param {boolean} values @param {ListOptions} options */
  async *#list(prefix, values, options) {
    checkOptions(options, ['after', 'timeout', 'signal']);
    const path = `/kv?prefix=${encodeURIComponent(prefix)}&limit=1000&values=${values}`;
    let { after } = options;
    do {
      const pagePath = after ? `${path}&after=${encodeURIComponent(after)}` : path;
      const page = await this.#transport.admit(() => send(this.#transport, pagePath, options));
      if (page instanceof KvorumError) throw page;
      for (const listed of page.keys) yield new Entry(listed);
      after = page.next;
    } while (after);
  }

  /**
   * The entries with this prefix in UTF-8 byte order, fetched page by page. The timeout is for each page.
   * @param {string} [prefix] @param {ListOptions} [options] @returns {AsyncIterableIterator<Entry>}
   */
  entries(prefix = '', options = {}) {
    return this.#list(prefix, true, options);
  }

  /**
   * Like entries(), without the values.
   * @param {string} [prefix] @param {ListOptions} [options] @returns {AsyncIterableIterator<string>}
   */
  async *keys(prefix = '', options = {}) {
    for await (const { key } of this.#list(prefix, false, options)) yield key;
  }

  /**
   * The changes of the keys with this prefix. Iterate over it at once, or await it to know that it has begun.
   * @param {string} [prefix] @param {WatchOptions} [options] @returns {Promise<Watch> & AsyncIterable<WatchEvent> & { close(): void }}
   */
  watch(prefix = '', { allEvents, ...options } = {}) {
    /** @type {Follower | undefined} */
    let follower;
    const begun = (async () => {
      const { signal } = follower = new Follower(this.#transport, prefix, options);
      const first = await follower.progress().catch((failure) => {
        // A watch that is closed before it has begun ends as quietly as any other.
        if (signal.reason !== null || this.#transport.closed) throw failure;
        return undefined;
      });
      return new Watch(follower, first, { allEvents, ...options });
    })();
    // A caller that iterates only later gets the failure then.
    begun.catch(() => {});
    return Object.assign(begun, { close: () => follower?.stop(), async *[Symbol.asyncIterator]() { yield* await begun; } });
  }

  /**
   * A local copy of the keys with this prefix. It resolves once the copy is complete.
   * @param {string} [prefix] @param {import('./mirror.js').MirrorOptions} [options]
   */
  mirror(prefix = '', options = {}) {
    return Mirror.open(this.#transport, prefix, options);
  }

  /**
   * Acquires the lock in the key lock:NAME. Throws LockHeldError if it is still held after `maxWait`.
   * @param {string} name @param {LockOptions} [options]
   */
  lock(name, options = {}) {
    return FencedLock.acquire(this.#transport, name, options);
  }

  /**
   * Like lock(), but returns undefined if the lock is held, and by default does not wait.
   * @param {string} name @param {LockOptions} [options]
   */
  tryLock(name, options = {}) {
    return this.lock(name, { ...options, maxWait: options.maxWait ?? 0 }).catch((failure) => {
      if (failure instanceof LockHeldError) return undefined;
      throw failure;
    });
  }

  /**
   * Runs the work under a lock, and releases the lock afterwards.
   * @template T @param {string} name @param {(lock: FencedLock) => T | Promise<T>} work @param {LockOptions} [options]
   */
  async withLock(name, work, options) {
    const lock = await this.lock(name, options);
    try {
      return await work(lock);
    } finally {
      await lock.close();
    }
  }

  /** Waits up to the timeout for running calls, updates and batches, and ends all watches and mirrors. Open locks are left to expire. */
  close() {
    return this.#transport.close();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }
}
