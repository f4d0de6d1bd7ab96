/**
 * A client of a Kvorum cluster. It connects lazily. A string is stored as text, a Uint8Array as
 * bytes, and any other value as JSON. Durations are milliseconds.
 */
export class Kvorum {
    /**
     * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
     * @param {import('./settings.js').Settings} [settings]
     * @param {import('./transport.js').Transport} [transport] only for the entry point in Node
     */
    constructor(endpoints?: string | string[], settings?: import("./settings.js").Settings, transport?: import("./transport.js").Transport);
    /**
     * Returns the key's value, or undefined if it has none.
     * @template [T=any]
     * @param {string} key
     * @param {ReadOptions & CallOptions} [options]
     * @returns {Promise<MaybeValue<T>>}
     */
    get<T = any>(key: string, options?: ReadOptions & CallOptions): Promise<MaybeValue<T>>;
    /**
     * Returns the key's value with its ETag and expiry, or undefined.
     * @template [T=any]
     * @param {string} key
     * @param {ReadOptions & CallOptions} [options]
     * @returns {Promise<Entry<T> | undefined>}
     */
    getEntry<T = any>(key: string, options?: ReadOptions & CallOptions): Promise<Entry<T> | undefined>;
    /**
     * Writes a value. Throws ConditionFailedError if a condition among the options is not met.
     * @param {string} key
     * @param {unknown} value
     * @param {WriteOptions & CallOptions} [options]
     */
    put(key: string, value: unknown, options?: WriteOptions & CallOptions): Promise<Entry<any>>;
    /**
     * Writes only if the key has no value, and returns whether it did.
     * @param {string} key
     * @param {unknown} value
     * @param {ExpiryOptions & CallOptions} [options]
     */
    putIfAbsent(key: string, value: unknown, options?: ExpiryOptions & CallOptions): Promise<boolean>;
    /**
     * Writes only if the value still has this ETag, and returns whether it did.
     * @param {string} key
     * @param {string | undefined} etag
     * @param {unknown} value
     * @param {ExpiryOptions & CallOptions} [options]
     */
    replace(key: string, etag: string | undefined, value: unknown, options?: ExpiryOptions & CallOptions): Promise<boolean>;
    /**
     * Deletes only if the value still has this ETag, and returns whether it did.
     * @param {string} key
     * @param {string | undefined} etag
     * @param {CallOptions} [options]
     */
    remove(key: string, etag: string | undefined, options?: CallOptions): Promise<boolean>;
    /**
     * Deletes a key. Deleting a missing key succeeds.
     * @param {string} key
     * @param {WriteOptions & CallOptions} [options]
     */
    delete(key: string, options?: WriteOptions & CallOptions): Promise<void>;
    /**
     * Sets the expiry to `ttl` or `expires`, or removes it if there is neither. Returns false if the
     * key has no value.
     * @param {string} key
     * @param {WriteOptions & CallOptions} [options]
     */
    expire(key: string, options?: WriteOptions & CallOptions): Promise<boolean>;
    /**
     * Adds atomically, and returns the sum: a number, or a bigint beyond the safe integers. Throws
     * ConditionFailedError beyond `min` or `max`, or if `ifPresent` is set and the key is missing.
     * @template {number | bigint} [T=any]
     * @param {string} key
     * @param {number | bigint} [amount]
     * @param {AddOptions & CallOptions} [options]
     * @returns {Promise<T>}
     */
    add<T extends number | bigint = any>(key: string, amount?: number | bigint, options?: AddOptions & CallOptions): Promise<T>;
    /**
     * Takes `cost` tokens from a bucket that gains `rate` in each period, up to `burst`. A refusal
     * throws nothing, so check `allowed`.
     * @param {string} key
     * @param {RateLimitOptions & CallOptions} options
     */
    rateLimit(key: string, options: RateLimitOptions & CallOptions): Promise<RateLimitDecision>;
    /**
     * Deletes a key and returns its value, which only one caller gets. The others get undefined.
     * @template [T=any]
     * @param {string} key
     * @param {WriteOptions & CallOptions} [options]
     * @returns {Promise<MaybeValue<T>>}
     */
    take<T = any>(key: string, options?: WriteOptions & CallOptions): Promise<MaybeValue<T>>;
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
    update<T = any>(key: string, change: (value: MaybeValue<T>) => Replacement<T> | Promise<Replacement<T>>, options?: ExpiryOptions & CallOptions): Promise<MaybeValue<T>>;
    /**
     * Runs any number of operations, and returns their outcomes in order, also after an abort. A
     * batch is not a transaction, and the timeout is for each of its parts.
     * @param {Iterable<Operation>} operations
     * @param {CallOptions} [options]
     */
    batch(operations: Iterable<Operation>, options?: CallOptions): Promise<import("./operations.js").Outcome[]>;
    /**
     * Yields the entries with this prefix in UTF-8 byte order. The timeout is for each page.
     * @template [T=any]
     * @param {string} [prefix]
     * @param {ListOptions} [options]
     * @returns {AsyncIterableIterator<Entry<T>>}
     */
    entries<T = any>(prefix?: string, options?: ListOptions): AsyncIterableIterator<Entry<T>>;
    /**
     * Like entries(), without the values.
     * @param {string} [prefix]
     * @param {ListOptions} [options]
     * @returns {AsyncIterableIterator<string>}
     */
    keys(prefix?: string, options?: ListOptions): AsyncIterableIterator<string>;
    /**
     * Watches the keys with this prefix. Iterate over the result at once, or await it to know that
     * the watch has begun.
     * @template [T=any]
     * @param {string} [prefix]
     * @param {WatchOptions} [options]
     * @returns {PendingWatch<T>}
     */
    watch<T = any>(prefix?: string, options?: WatchOptions): PendingWatch<T>;
    /**
     * Returns a local copy of the keys with this prefix, once the copy is complete.
     * @template [T=any]
     * @param {string} [prefix]
     * @param {MirrorOptions<T>} [options]
     * @returns {Promise<Mirror<T>>}
     */
    mirror<T = any>(prefix?: string, options?: MirrorOptions<T>): Promise<Mirror<T>>;
    /**
     * Acquires the lock in the key lock:NAME. Throws LockHeldError if it is still held after
     * `maxWait`.
     * @param {string} name
     * @param {LockOptions} [options]
     */
    lock(name: string, options?: LockOptions): Promise<FencedLock>;
    /**
     * Like lock(), but returns undefined if the lock is held, and by default does not wait.
     * @param {string} name
     * @param {LockOptions} [options]
     */
    tryLock(name: string, options?: LockOptions): Promise<FencedLock | undefined>;
    /**
     * Becomes the holder of a lock that detach() has left, with a higher fencing token. Returns
     * undefined if the secret is wrong, was used or has expired.
     * @param {string} name
     * @param {string} secret
     * @param {LockOptions} [options] `maxWait` limits only the wait through an outage
     */
    attachLock(name: string, secret: string, options?: LockOptions): Promise<FencedLock | undefined>;
    /**
     * Runs the work under a lock, and releases the lock afterwards. Throws the work's error, or else
     * LockLostError if the lock was lost meanwhile.
     * @template T
     * @param {string} name
     * @param {(lock: FencedLock) => T | Promise<T>} work
     * @param {LockOptions} [options]
     */
    withLock<T>(name: string, work: (lock: FencedLock) => T | Promise<T>, options?: LockOptions): Promise<T>;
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
    once<T>(key: string, work: () => T | PromiseLike<T>, options?: OnceOptions): Promise<T>;
    /**
     * Waits up to the timeout for running calls, ends all watches and mirrors, and closes the
     * connections. Open locks are left to expire, because their work may still be running. A
     * running once() gets its lease and margin on top of the timeout.
     */
    close(): Promise<void>;
    /**
     * @param {string} key
     * @param {number | bigint} amount
     * @param {AddOptions & CallOptions} options
     */
    [ADD_ENTRY](key: string, amount: number | bigint, options: AddOptions & CallOptions): Promise<Entry<any>>;
    [Symbol.asyncDispose](): Promise<void>;
    #private;
}
export type RangeOptions = {
    /**
     * begin after this key
     */
    after?: string | undefined;
    /**
     * skip the keys that the account may not read, instead of failing
     */
    readableOnly?: boolean | undefined;
};
export type ListOptions = CallOptions & RangeOptions;
/**
 * A value of the type that the caller names, or undefined if there is none. The index keeps
 * TypeScript from inferring the type, as NoInfer does since version 5.4.
 */
export type MaybeValue<T> = [T][T extends unknown ? 0 : never] | undefined;
export type Replacement<T> = MaybeValue<T> | typeof import("./update.js").DELETE;
import type { ReadOptions } from './operations.js';
import type { CallOptions } from './call.js';
import { Entry } from './entry.js';
import type { WriteOptions } from './operations.js';
import type { ExpiryOptions } from './operations.js';
import type { AddOptions } from './operations.js';
import type { RateLimitOptions } from './operations.js';
import type { RateLimitDecision } from './operations.js';
import { Operation } from './operations.js';
import type { WatchOptions } from './watch.js';
import type { PendingWatch } from './watch.js';
import type { MirrorOptions } from './mirror.js';
import { Mirror } from './mirror.js';
import type { LockOptions } from './locks.js';
import type { FencedLock } from './lock.js';
import type { OnceOptions } from './once.js';
import { ADD_ENTRY } from './symbols.js';
