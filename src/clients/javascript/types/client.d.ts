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
export const DELETE: unique symbol;
/**
 * A client of a Kvorum cluster. It connects lazily. A string is stored as text, a Uint8Array as bytes, and any other value as JSON.
 * Durations are milliseconds.
 */
export class Kvorum {
    /** @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080' @param {Settings} [settings] */
    constructor(endpoints?: string | string[], settings?: Settings);
    /**
     * The key's value, or undefined if it has none.
     * @param {string} key @param {ReadOptions & CallOptions} [options] @returns {Promise<any>}
     */
    get(key: string, options?: ReadOptions & CallOptions): Promise<any>;
    /**
     * The key's value with its ETag and expiry, or undefined.
     * @param {string} key @param {ReadOptions & CallOptions} [options]
     */
    getEntry(key: string, options?: ReadOptions & CallOptions): Promise<Entry | undefined>;
    /**
     * Writes a value. Throws ConditionFailedError if a condition among the options is not met.
     * @param {string} key @param {unknown} value @param {WriteOptions & CallOptions} [options]
     */
    put(key: string, value: unknown, options?: WriteOptions & CallOptions): Promise<Entry>;
    /**
     * Writes only if the key has no value, and returns whether it did.
     * @param {string} key @param {unknown} value @param {ExpiryOptions & CallOptions} [options]
     */
    putIfAbsent(key: string, value: unknown, options?: ExpiryOptions & CallOptions): Promise<boolean>;
    /**
     * Writes only if the value still has this ETag, and returns whether it did.
     * @param {string} key @param {string | undefined} etag @param {unknown} value @param {ExpiryOptions & CallOptions} [options]
     */
    replace(key: string, etag: string | undefined, value: unknown, options?: ExpiryOptions & CallOptions): Promise<boolean>;
    /**
     * Deletes only if the value still has this ETag, and returns whether it did.
     * @param {string} key @param {string | undefined} etag @param {CallOptions} [options]
     */
    remove(key: string, etag: string | undefined, options?: CallOptions): Promise<boolean>;
    /**
     * Deletes a key. Deleting a missing key succeeds.
     * @param {string} key @param {WriteOptions & CallOptions} [options]
     */
    delete(key: string, options?: WriteOptions & CallOptions): Promise<void>;
    /**
     * Sets the expiry to `ttl` or `expires`, or removes it if there is neither. Returns false if the key has no value.
     * @param {string} key @param {WriteOptions & CallOptions} [options]
     */
    expire(key: string, options?: WriteOptions & CallOptions): Promise<boolean>;
    /**
     * Adds atomically, and returns the sum: a bigint beyond the safe integers. Throws ConditionFailedError beyond `min` or `max`.
     * @param {string} key @param {number | bigint} [amount] @param {AddOptions & CallOptions} [options] @returns {Promise<number | bigint>}
     */
    add(key: string, amount?: number | bigint, options?: AddOptions & CallOptions): Promise<number | bigint>;
    /**
     * Deletes a key and returns its value, which only one caller gets. The others get undefined.
     * @param {string} key @param {WriteOptions & CallOptions} [options] @returns {Promise<any>}
     */
    take(key: string, options?: WriteOptions & CallOptions): Promise<any>;
    /**
     * Changes a value atomically, and returns the new one. It keeps its expiry unless the options set one.
     * @param {string} key
     * @param {(value: any) => unknown} change gets the value or undefined, and returns the new value or DELETE. It can run several times
     * @param {ExpiryOptions & CallOptions} [options]
     * @returns {Promise<any>}
     */
    update(key: string, change: (value: any) => unknown, options?: ExpiryOptions & CallOptions): Promise<any>;
    /**
     * Runs any number of operations, and returns their outcomes in order, also after an abort. It is no transaction, and the timeout is for
     * each part.
     * @param {Iterable<Operation>} operations @param {CallOptions} [options]
     */
    batch(operations: Iterable<Operation>, options?: CallOptions): Promise<Outcome[]>;
    /**
     * The entries with this prefix in UTF-8 byte order, fetched page by page. The timeout is for each page.
     * @param {string} [prefix] @param {ListOptions} [options] @returns {AsyncIterableIterator<Entry>}
     */
    entries(prefix?: string, options?: ListOptions): AsyncIterableIterator<Entry>;
    /**
     * Like entries(), without the values.
     * @param {string} [prefix] @param {ListOptions} [options] @returns {AsyncIterableIterator<string>}
     */
    keys(prefix?: string, options?: ListOptions): AsyncIterableIterator<string>;
    /**
     * The changes of the keys with this prefix. Iterate over it at once, or await it to know that it has begun.
     * @param {string} [prefix] @param {WatchOptions} [options] @returns {Promise<Watch> & AsyncIterable<WatchEvent> & { close(): void }}
     */
    watch(prefix?: string, { allEvents, ...options }?: WatchOptions): Promise<Watch> & AsyncIterable<WatchEvent> & {
        close(): void;
    };
    /**
     * A local copy of the keys with this prefix. It resolves once the copy is complete.
     * @param {string} [prefix] @param {import('./mirror.js').MirrorOptions} [options]
     */
    mirror(prefix?: string, options?: import("./mirror.js").MirrorOptions): Promise<Mirror>;
    /**
     * Acquires the lock in the key lock:NAME. Throws LockHeldError if it is still held after `maxWait`.
     * @param {string} name @param {LockOptions} [options]
     */
    lock(name: string, options?: LockOptions): Promise<FencedLock>;
    /**
     * Like lock(), but returns undefined if the lock is held, and by default does not wait.
     * @param {string} name @param {LockOptions} [options]
     */
    tryLock(name: string, options?: LockOptions): Promise<FencedLock | undefined>;
    /**
     * Runs the work under a lock, and releases the lock afterwards.
     * @template T @param {string} name @param {(lock: FencedLock) => T | Promise<T>} work @param {LockOptions} [options]
     */
    withLock<T>(name: string, work: (lock: FencedLock) => T | Promise<T>, options?: LockOptions): Promise<T>;
    /** Waits up to the timeout for running calls, updates and batches, and ends all watches and mirrors. Open locks are left to expire. */
    close(): Promise<void>;
    [Symbol.asyncDispose](): Promise<void>;
    #private;
}
export type ListOptions = CallOptions & {
    after?: string;
};
export type Settings = {
    /**
     * the deadline of a call, including failover
     */
    timeout?: number | undefined;
    /**
     * a token or JWT, or a function that is asked for it once a second
     */
    token?: string | (() => string | Promise<string>) | undefined;
    /**
     * how many calls are sent at once
     */
    connections?: number | undefined;
    /**
     * how many further calls may wait
     */
    waitQueue?: number | undefined;
    /**
     * whether writes of unknown outcome are repeated
     */
    retryWrites?: boolean | undefined;
    /**
     * the largest result, page or event
     */
    maxAnswerBytes?: number | undefined;
    /**
     * it must not repeat requests
     */
    fetch?: ((url: string, init: import("./transport.js").FetchOptions) => Promise<Response>) | undefined;
};
import type { ReadOptions } from './operations.js';
import type { CallOptions } from './call.js';
import { Entry } from './operations.js';
import type { WriteOptions } from './operations.js';
import type { ExpiryOptions } from './operations.js';
import type { AddOptions } from './operations.js';
import { Operation } from './operations.js';
import { Outcome } from './operations.js';
import type { WatchOptions } from './watch.js';
import { Watch } from './watch.js';
import type { WatchEvent } from './watch.js';
import { Mirror } from './mirror.js';
import type { LockOptions } from './lock.js';
import { FencedLock } from './lock.js';
