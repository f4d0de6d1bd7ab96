/** @import { WatchEvent, WatchOptions } from './watch.js' */
/** A node says at least every 5 seconds whether the watch is current. */
export const HEARTBEAT_TIMEOUT: 15000;
/** Reads a watch's events as fast as they are asked for, and resumes at another node if needed. */
export class Subscription {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {string} prefix
     * @param {WatchOptions} options
     */
    constructor(cluster: import("./cluster.js").Cluster, prefix: string, options: WatchOptions);
    /** Aborts when the watch has ended. The reason is null if it or its client was closed. */
    signal: AbortSignal;
    /** Whether the watch goes on reconnecting when its token is refused or lacks the right. */
    outlastsDenial: boolean;
    /**
     * Why the watch was denied, until a node accepts it again.
     * @type {KvorumError | undefined}
     */
    denial: KvorumError | undefined;
    options: WatchOptions;
    /** @param {unknown} [error] */
    stop(error?: unknown): void;
    /** Returns the next event, or undefined once the watch was closed. */
    next(): Promise<WatchEvent | undefined>;
    /** Returns the next event that is not stale. The watch fails if the nodes stall before that. */
    nextWithinTimeout(): Promise<({
        id?: string;
    } & {
        type: "put";
        key: string;
        entry: import("./entry.js").Entry<any>;
        value: any;
        problem?: undefined;
    }) | ({
        id?: string;
    } & {
        type: "delete" | "expire";
        key: string;
        problem?: undefined;
    } & import("./watch.js").NoValue) | ({
        id?: string;
    } & {
        type: "resync" | "synced";
        key?: undefined;
        problem?: undefined;
    } & import("./watch.js").NoValue)>;
    #private;
}
import { KvorumError } from './errors.js';
import type { WatchOptions } from './watch.js';
import type { WatchEvent } from './watch.js';
