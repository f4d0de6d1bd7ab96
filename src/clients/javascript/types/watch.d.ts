/** @import { CallOptions } from './call.js' */
/** @import { Transport } from './transport.js' */
/** @typedef {CallOptions & { exact?: boolean, state?: boolean, values?: boolean, since?: string }} FollowOptions */
/** @typedef {FollowOptions & { allEvents?: boolean }} WatchOptions */
/**
 * A put, delete or expire has a key, a put has an entry with its value, and a stale has a problem. A watch can resume from any id.
 * @typedef {object} WatchEvent
 * @property {'put' | 'delete' | 'expire' | 'resync' | 'synced' | 'stale'} type
 * @property {string} [key]
 * @property {Entry} [entry]
 * @property {any} [value]
 * @property {string} [id]
 * @property {KvorumError} [problem]
 */
/** A node says at least every 5 seconds whether the watch is current. */
export const SILENCE: 15000;
/** Parses server-sent events. Their lines end only at CR and LF, and not at U+2028 and its like in a value. */
export class EventParser {
    /** @param {number} limit */
    constructor(limit: number);
    /**
     * Yields each event that the piece completes.
     * @param {string} piece
     */
    add(piece: string): Generator<{
        name: string;
        data: string;
        id: string | undefined;
    }, void, unknown>;
    #private;
}
/** Reads a watch's events from one node after another, as fast as they are asked for. */
export class Follower {
    /** @param {Transport} transport @param {string} prefix @param {FollowOptions} options */
    constructor(transport: Transport, prefix: string, options: FollowOptions);
    /** Aborts when the watch has ended, with null as the reason if it or its client was closed. */
    signal: AbortSignal;
    /** @param {unknown} [failure] */
    stop(failure?: unknown): void;
    /** The next event, or undefined once the watch was closed. */
    next(): Promise<WatchEvent | undefined>;
    /** The next event that is not stale. The watch fails if none comes within its timeout. */
    progress(): Promise<WatchEvent>;
    #private;
}
/** The events of a watch that has begun. Leaving a `for await` closes it. */
export class Watch {
    /** @param {Follower} follower @param {WatchEvent | undefined} first @param {WatchOptions} options */
    constructor(follower: Follower, first: WatchEvent | undefined, options: WatchOptions);
    /** @returns {Promise<IteratorResult<WatchEvent, undefined>>} */
    next(): Promise<IteratorResult<WatchEvent, undefined>>;
    close(): void;
    /** @returns {AsyncIterableIterator<WatchEvent>} */
    [Symbol.asyncIterator](): AsyncIterableIterator<WatchEvent>;
    #private;
}
export type FollowOptions = CallOptions & {
    exact?: boolean;
    state?: boolean;
    values?: boolean;
    since?: string;
};
export type WatchOptions = FollowOptions & {
    allEvents?: boolean;
};
/**
 * A put, delete or expire has a key, a put has an entry with its value, and a stale has a problem. A watch can resume from any id.
 */
export type WatchEvent = {
    type: "put" | "delete" | "expire" | "resync" | "synced" | "stale";
    key?: string | undefined;
    entry?: Entry | undefined;
    value?: any;
    id?: string | undefined;
    problem?: KvorumError | undefined;
};
import type { Transport } from './transport.js';
import type { CallOptions } from './call.js';
import { Entry } from './operations.js';
import { KvorumError } from './errors.js';
