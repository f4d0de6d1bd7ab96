/** A read-only map of the keys with a prefix to their values, which a watch keeps current. It hands out copies. */
export class Mirror {
    /** @param {import('./transport.js').Transport} transport @param {string} prefix @param {MirrorOptions} options */
    static open(transport: import("./transport.js").Transport, prefix: string, options: MirrorOptions): Promise<Mirror>;
    /** @param {Follower} follower @param {MirrorOptions} options */
    constructor(follower: Follower, options: MirrorOptions);
    /** @param {string} key */
    get(key: string): any;
    /** @param {string} key */
    getEntry(key: string): Entry | undefined;
    /** @param {string} key */
    has(key: string): boolean;
    get size(): number;
    isCurrent(): boolean;
    /** @returns {MirrorStatus} */
    status(): MirrorStatus;
    /** Ends the watch. The keys remain readable. */
    close(): void;
    /** @returns {IterableIterator<[string, any]>} */
    [Symbol.iterator](): IterableIterator<[string, any]>;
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
export type MirrorOptions = import("./call.js").CallOptions & {
    onChange?: (key: string, entry: Entry | undefined) => unknown;
    onStatus?: (status: MirrorStatus) => unknown;
    maxBytes?: number;
};
import { Entry } from './operations.js';
import { Follower } from './watch.js';
