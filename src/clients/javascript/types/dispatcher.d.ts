/** @import { Ticket } from './admission.js' */
/** @import { CallOptions, Result } from './call.js' */
/** @import { Operation } from './operations.js' */
/**
 * @typedef {object} QueueOptions
 * @property {boolean} [ref] false lets the process exit during the call
 * @property {boolean} [urgent] whether the call bypasses the application's calls
 * @property {import('./queue.js').QueueTerms} [queue] lets an insert wait at a node
 * @property {Ticket} [ticket] the place of the work that the call belongs to
 * @property {import('./deadline.js').ChainedProgress} [waiters] a queue that waits for the call
 */
/** @typedef {CallOptions & QueueOptions} DispatchOptions */
/** @typedef {{ keys: import('./errors.js').Json[], next?: string, isPartial: boolean }} Page */
/** Admits a client's work, starts its calls, and waits for them when the client closes. */
export class Dispatcher {
    /** @param {import('./cluster.js').Cluster} cluster */
    constructor(cluster: import("./cluster.js").Cluster);
    /** Aborts when the client begins to close. */
    closing: AbortSignal;
    pendingItems: PendingItems;
    cluster: import("./cluster.js").Cluster;
    /**
     * Runs the application's work, unless the client is closing or has too much of it.
     * @template T
     * @param {(ticket: Ticket) => Promise<T>} work
     * @param {string[]} [keys] the distinct keys for which it may have to wait
     */
    admit<T>(work: (ticket: Ticket) => Promise<T>, keys?: string[]): Promise<T>;
    /**
     * Runs work that close() waits for.
     * @template T
     * @param {() => Promise<T>} work
     */
    track<T>(work: () => Promise<T>): Promise<T>;
    /**
     * Has close() wait longer for work that would be costly to cut off.
     * @template T
     * @param {Promise<T>} work
     * @param {number} gracePeriod
     */
    withGracePeriod<T>(work: Promise<T>, gracePeriod: number): Promise<T>;
    /**
     * @param {Operation} operation
     * @param {DispatchOptions} options
     * @param {import('./parts.js').Item} [item] the operation's place in an explicit batch
     */
    start(operation: Operation, options: DispatchOptions, item?: import("./parts.js").Item): Call;
    /**
     * Runs an operation in the order of its key, and throws if it fails.
     * @param {Operation} operation
     * @param {DispatchOptions} options
     */
    execute(operation: Operation, options: DispatchOptions): Promise<{
        decision: import("./operations.js").RateLimitDecision;
        entry?: undefined;
        text?: undefined;
    } | {
        entry: import("./entry.js").Entry<any> | undefined;
        text: string | undefined;
        decision?: undefined;
    }>;
    /**
     * @param {string} path
     * @param {CallOptions} options
     */
    getPage(path: string, options: CallOptions): Promise<Page>;
    close(): Promise<void>;
    #private;
}
export type QueueOptions = {
    /**
     * false lets the process exit during the call
     */
    ref?: boolean | undefined;
    /**
     * whether the call bypasses the application's calls
     */
    urgent?: boolean | undefined;
    /**
     * lets an insert wait at a node
     */
    queue?: import("./queue.js").QueueTerms | undefined;
    /**
     * the place of the work that the call belongs to
     */
    ticket?: Ticket | undefined;
    /**
     * a queue that waits for the call
     */
    waiters?: import("./deadline.js").ChainedProgress | undefined;
};
export type DispatchOptions = CallOptions & QueueOptions;
export type Page = {
    keys: import("./errors.js").Json[];
    next?: string;
    isPartial: boolean;
};
import { PendingItems } from './parts.js';
import type { Ticket } from './admission.js';
import type { Operation } from './operations.js';
import { Call } from './call.js';
import type { CallOptions } from './call.js';
