import { checkFlag, checkOptions, checkType, toText, typeName } from './arguments.js';
import { CALL_OPTIONS } from './call.js';
import { Cluster } from './cluster.js';
import { Dispatcher } from './dispatcher.js';
import { parseEndpoints } from './endpoints.js';
import { Entry } from './entry.js';
import { isTransient, LockHeldError, partialListError, wasApplied } from './errors.js';
import { LOCK_OPTIONS, Locks } from './locks.js';
import { Mirror, MIRROR_OPTIONS } from './mirror.js';
import { KeyedMutex } from './mutex.js';
import { Once, ONCE_OPTIONS } from './once.js';
import {
  ADD_OPTIONS,
  EXPIRY_OPTIONS,
  Operation,
  RATE_LIMIT_OPTIONS,
  READ_OPTIONS,
  WRITE_OPTIONS,
} from './operations.js';
import { PacingCache } from './pacing.js';
import { runBatch } from './parts.js';
import { resolveSettings } from './settings.js';
import { Subscription } from './subscription.js';
import { ADD_ENTRY } from './symbols.js';
import { withAnySignal } from './time.js';
import { fetchTransport } from './transport.js';
import { Update } from './update.js';
import { openWatch, WATCH_OPTIONS } from './watch.js';

/** @import { CallOptions } from './call.js' */
/** @import { FencedLock } from './lock.js' */
/** @import { LockOptions } from './locks.js' */
/** @import { MirrorOptions } from './mirror.js' */
/** @import { OnceOptions } from './once.js' */
/** @import { AddOptions, ExpiryOptions, ReadOptions, WriteOptions } from './operations.js' */
/** @import { RateLimitDecision, RateLimitOptions } from './operations.js' */
/** @import { PendingWatch, WatchOptions } from './watch.js' */

/**
 * @typedef {object} RangeOptions
 * @property {string} [after] begin after this key
 * @property {boolean} [readableOnly] skip the keys that the account may not read, instead of failing
 */

/** @typedef {CallOptions & RangeOptions} ListOptions */

/**
 * A value of the type that the caller names, or undefined if there is none. The index keeps
 * TypeScript from inferring the type, as NoInfer does since version 5.4.
 * @template T
 * @typedef {[T][T extends unknown ? 0 : never] | undefined} MaybeValue
 */

/**
 * @template T
 * @typedef {MaybeValue<T> | typeof import('./update.js').DELETE} Replacement
 */

const PAGE_SIZE = 1000;

/**
 * A client of a Kvorum cluster. It connects lazily. A string is stored as text, a Uint8Array as
 * bytes, and any other value as JSON. Durations are milliseconds.
 */
export class Kvorum {
  #cluster;
  #dispatcher;
  #locks;
  #once;
  #updateMutex = new KeyedMutex();
  #updatePacing = new PacingCache();
  #hasWarnedOfPattern = false;

  /**
   * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
   * @param {import('./settings.js').Settings} [settings]
   * @param {import('./transport.js').Transport} [transport] only for the entry point in Node
   */
  constructor(endpoints = 'localhost:8080', settings = {}, transport = undefined) {
    const urls = parseEndpoints(endpoints, 'http');
    const resolved = resolveSettings(settings);
    this.#cluster = new Cluster(urls, resolved, transport ?? fetchTransport(resolved.fetch));
    this.#dispatcher = new Dispatcher(this.#cluster);
    this.#locks = new Locks(this.#dispatcher);
    this.#once = new Once(this.#dispatcher);
  }

  /**
   * Returns the key's value, or undefined if it has none.
   * @template [T=any]
   * @param {string} key
   * @param {ReadOptions & CallOptions} [options]
   * @returns {Promise<MaybeValue<T>>}
   */
  async get(key, options) {
    const entry = await this.getEntry(key, options);
    return entry?.value;
  }

  /**
   * Returns the key's value with its ETag and expiry, or undefined.
   * @template [T=any]
   * @param {string} key
   * @param {ReadOptions & CallOptions} [options]
   * @returns {Promise<Entry<T> | undefined>}
   */
  async getEntry(key, options = {}) {
    const [read, call] = splitOptions(options, READ_OPTIONS);
    return this.#execute(Operation.get(key, read), call);
  }

  /**
   * Writes a value. Throws ConditionFailedError if a condition among the options is not met.
   * @param {string} key
   * @param {unknown} value
   * @param {WriteOptions & CallOptions} [options]
   */
  async put(key, value, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    return /** @type {Entry} */ (await this.#execute(Operation.put(key, value, write), call));
  }

  /**
   * Writes only if the key has no value, and returns whether it did.
   * @param {string} key
   * @param {unknown} value
   * @param {ExpiryOptions & CallOptions} [options]
   */
  async putIfAbsent(key, value, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    return wasApplied(this.#execute(Operation.put(key, value, { ...write, ifAbsent: true }), call));
  }

  /**
   * Writes only if the value still has this ETag, and returns whether it did.
   * @param {string} key
   * @param {string | undefined} etag
   * @param {unknown} value
   * @param {ExpiryOptions & CallOptions} [options]
   */
  async replace(key, etag, value, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    return wasApplied(this.#execute(Operation.put(key, value, { ...write, ifMatch: etag }), call));
  }

  /**
   * Deletes only if the value still has this ETag, and returns whether it did.
   * @param {string} key
   * @param {string | undefined} etag
   * @param {CallOptions} [options]
   */
  async remove(key, etag, options) {
    const [write, call] = splitOptions(options ?? {}, WRITE_OPTIONS);
    return wasApplied(this.#execute(Operation.delete(key, { ...write, ifMatch: etag }), call));
  }

  /**
   * Deletes a key. Deleting a missing key succeeds.
   * @param {string} key
   * @param {WriteOptions & CallOptions} [options]
   */
  async delete(key, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    await this.#execute(Operation.delete(key, write), call);
  }

  /**
   * Sets the expiry to `ttl` or `expires`, or removes it if there is neither. Returns false if the
   * key has no value.
   * @param {string} key
   * @param {WriteOptions & CallOptions} [options]
   */
  async expire(key, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    const entry = await this.#execute(Operation.expire(key, write), call);
    return entry !== undefined;
  }

  /**
   * Adds atomically, and returns the sum: a number, or a bigint beyond the safe integers. Throws
   * ConditionFailedError beyond `min` or `max`, or if `ifPresent` is set and the key is missing.
   * @template {number | bigint} [T=any]
   * @param {string} key
   * @param {number | bigint} [amount]
   * @param {AddOptions & CallOptions} [options]
   * @returns {Promise<T>}
   */
  async add(key, amount = 1, options = {}) {
    return (await this[ADD_ENTRY](key, amount, options)).value;
  }

  /**
   * @param {string} key
   * @param {number | bigint} amount
   * @param {AddOptions & CallOptions} options
   */
  async [ADD_ENTRY](key, amount, options) {
    const [write, call] = splitOptions(options, ADD_OPTIONS);
    return /** @type {Entry} */ (await this.#execute(Operation.add(key, amount, write), call));
  }

  /**
   * Takes `cost` tokens from a bucket that gains `rate` in each period, up to `burst`. A refusal
   * throws nothing, so check `allowed`.
   * @param {string} key
   * @param {RateLimitOptions & CallOptions} options
   */
  async rateLimit(key, options) {
    const [limit, call] = splitOptions(options, RATE_LIMIT_OPTIONS);
    const { decision } = await this.#admit(Operation.rateLimit(key, limit), call);
    return /** @type {RateLimitDecision} */ (decision);
  }

  /**
   * Deletes a key and returns its value, which only one caller gets. The others get undefined.
   * @template [T=any]
   * @param {string} key
   * @param {WriteOptions & CallOptions} [options]
   * @returns {Promise<MaybeValue<T>>}
   */
  async take(key, options = {}) {
    const [write, call] = splitOptions(options, WRITE_OPTIONS);
    const entry = await this.#execute(Operation.take(key, write), call);
    return entry?.value;
  }

  /**
   * Changes a value atomically, and returns the new one. The value keeps its expiry unless the
   * options set one.
   * @template [T=any]
   * @param {string} key
   * @param {(value: MaybeValue<T>) => Replacement<T> | Promise<Replacement<T>>} change returns the
   *   new value or DELETE, and can run several times
   * @param {ExpiryOptions & CallOptions} [options]
   * @returns {Promise<MaybeValue<T>>}
   */
  async update(key, change, options = {}) {
    checkType('The second argument of update()', change, 'function');
    const [expiry, call] = splitOptions(options, EXPIRY_OPTIONS);
    return withAnySignal([call.signal, this.#cluster.signal], (signal) => {
      const pacing = this.#updatePacing.get(key);
      const request = { ...call, key, change, expiry, signal, pacing, mutex: this.#updateMutex };
      return this.#dispatcher.admit(
        (ticket) => new Update(this.#dispatcher, { ...request, ticket }).run(),
        [key],
      );
    });
  }

  /**
   * Runs any number of operations, and returns their outcomes in order, also after an abort. A
   * batch is not a transaction, and the timeout is for each of its parts.
   * @param {Iterable<Operation>} operations
   * @param {CallOptions} [options]
   */
  async batch(operations, options = {}) {
    const call = checkOptions(options, CALL_OPTIONS);
    const list = [...operations];
    if (!list.every((operation) => operation instanceof Operation))
      throw new TypeError('A batch takes operations such as Operation.get(key)');
    const keys = [...new Set(list.map(({ key }) => key))];
    return this.#dispatcher.admit(
      (ticket) => runBatch(this.#dispatcher, list, { ...call, ticket }),
      keys,
    );
  }

  /**
   * Yields the entries with this prefix in UTF-8 byte order. The timeout is for each page.
   * @template [T=any]
   * @param {string} [prefix]
   * @param {ListOptions} [options]
   * @returns {AsyncIterableIterator<Entry<T>>}
   */
  async *entries(prefix = '', options = {}) {
    for await (const page of this.#pages({ prefix, values: true }, options)) {
      for (const document of page) yield new Entry(document);
    }
  }

  /**
   * Like entries(), without the values.
   * @param {string} [prefix]
   * @param {ListOptions} [options]
   * @returns {AsyncIterableIterator<string>}
   */
  async *keys(prefix = '', options = {}) {
    for await (const page of this.#pages({ prefix, values: false }, options)) {
      for (const { key } of page) yield key;
    }
  }

  /**
   * Watches the keys with this prefix. Iterate over the result at once, or await it to know that
   * the watch has begun.
   * @template [T=any]
   * @param {string} [prefix]
   * @param {WatchOptions} [options]
   * @returns {PendingWatch<T>}
   */
  watch(prefix = '', options = {}) {
    return openWatch(() => this.#subscribe(prefix, checkOptions(options, WATCH_OPTIONS)));
  }

  /**
   * Returns a local copy of the keys with this prefix, once the copy is complete.
   * @template [T=any]
   * @param {string} [prefix]
   * @param {MirrorOptions<T>} [options]
   * @returns {Promise<Mirror<T>>}
   */
  async mirror(prefix = '', options = {}) {
    const { timeout, signal, optional } = checkOptions(options, MIRROR_OPTIONS);
    const isOptional = checkFlag('optional', optional);
    const subscribe = () => this.#subscribe(prefix, { state: true, timeout, signal });
    try {
      const mirror = await Mirror.open(subscribe(), options);
      if (mirror.size === 0) this.#warnIfPattern(prefix);
      return mirror;
    } catch (/** @type {any} */ error) {
      if (!isOptional || !isTransient(error) || signal?.aborted) throw error;
      return Mirror.openEmpty(subscribe(), options, error);
    }
  }

  /**
   * Acquires the lock in the key lock:NAME. Throws LockHeldError if it is still held after
   * `maxWait`.
   * @param {string} name
   * @param {LockOptions} [options]
   */
  async lock(name, options = {}) {
    return this.#locks.acquire(name, checkOptions(options, LOCK_OPTIONS));
  }

  /**
   * Like lock(), but returns undefined if the lock is held, and by default does not wait.
   * @param {string} name
   * @param {LockOptions} [options]
   */
  async tryLock(name, options = {}) {
    const checked = checkOptions(options, LOCK_OPTIONS);
    try {
      const maxWait = checked.maxWait ?? 0;
      return await this.#locks.acquire(name, { ...checked, maxWait }, { readFirst: true });
    } catch (error) {
      if (error instanceof LockHeldError) return undefined;
      throw error;
    }
  }

  /**
   * Becomes the holder of a lock that detach() has left, with a higher fencing token. Returns
   * undefined if the secret is wrong, was used or has expired.
   * @param {string} name
   * @param {string} secret
   * @param {LockOptions} [options] `maxWait` limits only the wait through an outage
   */
  async attachLock(name, secret, options = {}) {
    return this.#locks.attach(name, secret, checkOptions(options, LOCK_OPTIONS));
  }

  /**
   * Runs the work under a lock, and releases the lock afterwards. Throws the work's error, or else
   * LockLostError if the lock was lost meanwhile.
   * @template T
   * @param {string} name
   * @param {(lock: FencedLock) => T | Promise<T>} work
   * @param {LockOptions} [options]
   */
  async withLock(name, work, options) {
    checkType('The second argument of withLock()', work, 'function');
    if (typeName(work).endsWith('GeneratorFunction')) {
      throw new TypeError('A generator would run after the release. Use lock() inside it instead');
    }
    const lock = await this.lock(name, options);
    let result;
    try {
      lock.signal.throwIfAborted();
      result = await work(lock);
    } catch (error) {
      await Promise.allSettled([lock.close()]);
      throw error;
    }
    await lock.close();
    return result;
  }

  /**
   * Runs the work once per key, and gives every caller its result as get() would return it, with
   * null for undefined. If the work throws or its process dies, the next caller runs its own.
   * But after a LockLostError, also as a cause, later callers get ResultNotStoredError.
   *
   * Despite its type, the result has been through JSON, even for the first caller: a Date becomes a
   * string, a Buffer a Uint8Array, and an instance of a class a plain object.
   * @template T
   * @param {string} key
   * @param {() => T | PromiseLike<T>} work
   * @param {OnceOptions} [options]
   * @returns {Promise<T>}
   */
  async once(key, work, options = {}) {
    checkType('A key', key, 'string');
    checkType('The second argument of once()', work, 'function');
    return this.#once.call(key, work, checkOptions(options, ONCE_OPTIONS));
  }

  /**
   * Waits up to the timeout for running calls, ends all watches and mirrors, and closes the
   * connections. Open locks are left to expire, because their work may still be running. A
   * running once() gets its lease and margin on top of the timeout.
   */
  close() {
    return this.#dispatcher.close();
  }

  [Symbol.asyncDispose]() {
    return this.close();
  }

  /**
   * @param {Operation} operation
   * @param {CallOptions} options
   */
  async #execute(operation, options) {
    return (await this.#admit(operation, options)).entry;
  }

  /**
   * @param {Operation} operation
   * @param {CallOptions} options
   */
  #admit(operation, { timeout, signal }) {
    const dispatcher = this.#dispatcher;
    return dispatcher.admit(
      (ticket) => dispatcher.execute(operation, { timeout, signal, ticket }),
      [operation.key],
    );
  }

  /**
   * @param {string} prefix
   * @param {WatchOptions} options
   */
  #subscribe(prefix, options) {
    this.#dispatcher.closing.throwIfAborted();
    return new Subscription(this.#cluster, prefix, options);
  }

  /**
   * @param {{ prefix: string, values: boolean }} query
   * @param {ListOptions} options
   */
  async *#pages(query, options) {
    const [range, call] = splitOptions(options, ['after', 'readableOnly']);
    const readableOnly = checkFlag('readableOnly', range.readableOnly);
    const prefix = toText('A prefix', query.prefix);
    let after = range.after && toText('after', range.after);
    const firstPage = `/kv?prefix=${encodeURIComponent(prefix)}&limit=${PAGE_SIZE}&values=${query.values}`;
    do {
      const path = after ? `${firstPage}&after=${encodeURIComponent(after)}` : firstPage;
      const page = await this.#dispatcher.admit(() => this.#dispatcher.getPage(path, call));
      if (page.isPartial && !readableOnly) throw partialListError(prefix);
      if (!after && page.keys.length === 0) this.#warnIfPattern(prefix);
      yield page.keys;
      after = page.next;
    } while (after);
  }

  /**
   * Keys may contain a star, so a prefix that looks like a pattern of Redis is not an error.
   * @param {string} prefix
   */
  #warnIfPattern(prefix) {
    if (!prefix.includes('*') || this.#hasWarnedOfPattern) return;
    this.#hasWarnedOfPattern = true;
    console.warn(
      `kvorum: no key starts with ${JSON.stringify(prefix)}. ` +
        'A prefix is not a pattern, so leave out the *',
    );
  }
}

/**
 * Separates a method's own options from those that every call takes.
 * @template {CallOptions} T
 * @param {T} options
 * @param {string[]} known
 * @returns {[Omit<T, keyof CallOptions>, CallOptions]}
 */
function splitOptions(options, known) {
  const { timeout, signal, ...own } = checkOptions(options, [...known, ...CALL_OPTIONS]);
  return [own, { timeout, signal }];
}
