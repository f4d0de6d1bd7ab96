/** @import { Subscription } from './subscription.js' */
/**
 * A mirror that is not current has a reason, and catches up by itself unless it has ended.
 * @typedef {{ isCurrent: boolean, hasEnded: boolean, reason: string }} MirrorStatus
 */
/**
 * @template [T=any]
 * @typedef {object} MirrorOptions
 * @property {(key: string, entry: Entry<T> | undefined) => unknown} [onChange]
 * @property {(status: MirrorStatus) => unknown} [onStatus]
 * @property {number} [maxBytes] the size at which the mirror ends; by default 256 MiB
 * @property {boolean} [optional] in an outage, begin empty and fill later instead of failing
 * @property {number} [timeout] how long the loading may stall
 * @property {AbortSignal} [signal] ends the mirror
 */
export const MIRROR_OPTIONS: string[];
/**
 * A read-only map of the keys with a prefix, which a watch keeps current. It hands out copies.
 * Reads throw while the mirror is denied access, and after it has failed. In an outage, and after
 * close(), they give the last known values.
 * @template [T=any]
 */
export class Mirror<T = any> {
    /**
     * @param {Subscription} subscription
     * @param {MirrorOptions} options
     */
    static open(subscription: Subscription, options: MirrorOptions): Promise<Mirror<any>>;
    /**
     * Returns an empty mirror, which loads its keys as changes once the outage is over.
     * @param {Subscription} subscription
     * @param {MirrorOptions} options
     * @param {Error} outage
     */
    static openEmpty(subscription: Subscription, options: MirrorOptions, outage: Error): Mirror<any>;
    /**
     * @param {Subscription} subscription
     * @param {MirrorOptions} options
     */
    constructor(subscription: Subscription, options: MirrorOptions);
    get size(): number;
    /** @param {string} key */
    has(key: string): boolean;
    /** @param {string} key */
    get(key: string): T | undefined;
    /**
     * @param {string} key
     * @returns {Entry<T> | undefined}
     */
    getEntry(key: string): Entry<T> | undefined;
    /** @returns {IterableIterator<string>} */
    keys(): IterableIterator<string>;
    /** @returns {IterableIterator<T>} */
    values(): IterableIterator<T>;
    /** @returns {IterableIterator<[string, T]>} */
    entries(): IterableIterator<[string, T]>;
    isCurrent(): boolean;
    /** @returns {MirrorStatus} */
    status(): MirrorStatus;
    /** Ends the watch. The keys remain readable. */
    close(): void;
    [Symbol.iterator](): IterableIterator<[string, T]>;
    [Symbol.asyncDispose](): Promise<void>;
    #private;
}
/**
 * A mirror that is not current has a reason, and catches up by itself unless it has ended.
 */
export type MirrorStatus = {
    isCurrent: boolean;
    hasEnded: boolean;
    reason: string;
};
export type MirrorOptions<T = any> = {
    onChange?: ((key: string, entry: Entry<T> | undefined) => unknown) | undefined;
    onStatus?: ((status: MirrorStatus) => unknown) | undefined;
    /**
     * the size at which the mirror ends; by default 256 MiB
     */
    maxBytes?: number | undefined;
    /**
     * in an outage, begin empty and fill later instead of failing
     */
    optional?: boolean | undefined;
    /**
     * how long the loading may stall
     */
    timeout?: number | undefined;
    /**
     * ends the mirror
     */
    signal?: AbortSignal | undefined;
};
import { Entry } from './entry.js';
import type { Subscription } from './subscription.js';
