/**
 * Returns undefined for a type that applications do not see, or that this client does not know.
 * @param {ServerSentEvent} event
 * @returns {WatchEvent | undefined}
 */
export function toWatchEvent({ name: type, data, id }: ServerSentEvent): WatchEvent | undefined;
/**
 * @param {() => Subscription} subscribe its errors reject the result
 * @returns {PendingWatch}
 */
export function openWatch(subscribe: () => Subscription): PendingWatch;
/** @import { KvorumError } from './errors.js' */
/** @import { Subscription } from './subscription.js' */
/**
 * @typedef {object} WatchOptions
 * @property {boolean} [state] begin with the existing keys
 * @property {boolean} [values] whether puts have their values; true by default
 * @property {boolean} [exact] watch one key instead of a prefix
 * @property {boolean} [allEvents] also yield each synced and stale event
 * @property {string} [since] resume after the event with this id
 * @property {number} [timeout] how long the watch may stall before it has begun
 * @property {AbortSignal} [signal] ends the watch with its reason
 */
/** @typedef {{ entry?: undefined, value?: undefined }} NoValue */
/**
 * A change, or news about the watch itself. A watch can resume from any id.
 * @template [T=any]
 * @typedef {{ id?: string } & (
 *   | { type: 'put', key: string, entry: Entry<T>, value: T, problem?: undefined }
 *   | { type: 'delete' | 'expire', key: string, problem?: undefined } & NoValue
 *   | { type: 'resync' | 'synced', key?: undefined, problem?: undefined } & NoValue
 *   | { type: 'stale', key?: undefined, problem: KvorumError } & NoValue
 * )} WatchEvent
 */
/**
 * A watch that is beginning. Await it, or iterate over it at once.
 * @template [T=any]
 * @typedef {Promise<Watch<T>> & AsyncIterable<WatchEvent<T>> & AsyncDisposable & { close(): void }}
 *   PendingWatch
 */
/** @typedef {{ name: string, data: string, id: string | undefined }} ServerSentEvent */
export const WATCH_OPTIONS: string[];
/** Parses server-sent events. Their lines end only at CR and LF, not at U+2028 in a value. */
export class EventParser {
    /** @param {number} limit */
    constructor(limit: number);
    /**
     * Yields each event that the chunk completes.
     * @param {string} chunk
     */
    add(chunk: string): Generator<ServerSentEvent, void, unknown>;
    #private;
}
/**
 * The events of a watch that has begun. Leaving a `for await` closes the watch.
 * @template [T=any]
 */
export class Watch<T = any> {
    /**
     * @param {Subscription} subscription
     * @param {WatchEvent | undefined} first
     * @param {WatchOptions} options
     */
    constructor(subscription: Subscription, first: WatchEvent | undefined, options: WatchOptions);
    /** @returns {Promise<IteratorResult<WatchEvent<T>, undefined>>} */
    next(): Promise<IteratorResult<WatchEvent<T>, undefined>>;
    /**
     * Closes the watch at once. A generator would first wait for its next event.
     * @returns {Promise<IteratorResult<WatchEvent<T>, undefined>>}
     */
    return(): Promise<IteratorResult<WatchEvent<T>, undefined>>;
    close(): void;
    /** @returns {AsyncIterableIterator<WatchEvent<T>>} */
    [Symbol.asyncIterator](): AsyncIterableIterator<WatchEvent<T>>;
    [Symbol.asyncDispose](): Promise<void>;
    #private;
}
export type WatchOptions = {
    /**
     * begin with the existing keys
     */
    state?: boolean | undefined;
    /**
     * whether puts have their values; true by default
     */
    values?: boolean | undefined;
    /**
     * watch one key instead of a prefix
     */
    exact?: boolean | undefined;
    /**
     * also yield each synced and stale event
     */
    allEvents?: boolean | undefined;
    /**
     * resume after the event with this id
     */
    since?: string | undefined;
    /**
     * how long the watch may stall before it has begun
     */
    timeout?: number | undefined;
    /**
     * ends the watch with its reason
     */
    signal?: AbortSignal | undefined;
};
export type NoValue = {
    entry?: undefined;
    value?: undefined;
};
/**
 * A change, or news about the watch itself. A watch can resume from any id.
 */
export type WatchEvent<T = any> = {
    id?: string;
} & ({
    type: "put";
    key: string;
    entry: Entry<T>;
    value: T;
    problem?: undefined;
} | ({
    type: "delete" | "expire";
    key: string;
    problem?: undefined;
} & NoValue) | ({
    type: "resync" | "synced";
    key?: undefined;
    problem?: undefined;
} & NoValue) | ({
    type: "stale";
    key?: undefined;
    problem: KvorumError;
} & NoValue));
/**
 * A watch that is beginning. Await it, or iterate over it at once.
 */
export type PendingWatch<T = any> = Promise<Watch<T>> & AsyncIterable<WatchEvent<T>> & AsyncDisposable & {
    close(): void;
};
export type ServerSentEvent = {
    name: string;
    data: string;
    id: string | undefined;
};
import type { Subscription } from './subscription.js';
import { Entry } from './entry.js';
import type { KvorumError } from './errors.js';
