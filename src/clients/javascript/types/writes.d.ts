/**
 * Returns a hybrid timestamp as a number with 48 bits of milliseconds and 16 of a counter.
 * @param {string} timestamp
 */
export function packed(timestamp: string): bigint;
/**
 * Returns whether a node says that no further attempt can find out the outcome.
 * @param {unknown} error
 */
export function isUnrepeatable(error: unknown): boolean;
export const REFUSED_ID_CODES: string[];
export const MAX_REFUSED_IDS: 3;
/** The source of one client's ids. Their time comes from the nodes, not from the wall clock. */
export class WriteIds {
    knowsTime: boolean;
    name: string;
    /**
     * Takes in a node's time. The node read its clock at some moment since `sentAt`, so the estimate
     * moves only as far as is needed to agree with that.
     * @param {number} clusterMillis
     * @param {number} sentAt
     */
    hear(clusterMillis: number, sentAt: number): void;
    millis(): number;
    /** Returns a timestamp that is later than `after`, and than all earlier ones. */
    tick(after?: bigint): bigint;
    #private;
}
/** One write through all its attempts. */
export class RetryableWrite {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {import('./operations.js').Operation} operation
     */
    constructor(cluster: import("./cluster.js").Cluster, { key, plain }: import("./operations.js").Operation, { waits }?: {
        waits?: boolean | undefined;
    });
    /**
     * The client's running calls to this key. Their receipts must be kept.
     * @type {ReadonlyMap<{ write?: RetryableWrite }, unknown> | undefined}
     */
    concurrentCalls: ReadonlyMap<{
        write?: RetryableWrite;
    }, unknown> | undefined;
    get isInDoubt(): boolean;
    get canRepeat(): boolean;
    /** Returns the time until the last window closes. */
    remainingWindow(): number;
    /**
     * Records an attempt that is about to be sent, and returns the JSON members that identify it.
     * @param {object} attempt
     * @param {object} limits
     * @param {number} limits.window how long a healthy node may take to get to the write
     * @param {number} limits.remaining the time until the call's deadline
     */
    beginAttempt(attempt: object, { window, remaining }: {
        window: number;
        remaining: number;
    }): string | undefined;
    /**
     * Returns whether this success ends the write.
     * @param {object} attempt
     * @param {string} timestamp
     */
    recordSuccess(attempt: object, timestamp: string): boolean;
    /**
     * Returns whether this failure ends the write. If the write is still in doubt, its outcome is
     * then unknown.
     * @param {object} attempt
     * @param {KvorumError} error
     */
    recordFailure(attempt: object, error: KvorumError): boolean;
    /**
     * Records that no copy of the attempt was applied.
     * @param {object} attempt
     */
    recordNotApplied(attempt: object): void;
    /**
     * Calls back once no attempt of this finished write can undo the key's next one.
     * @param {() => void} callback
     */
    afterWindows(callback: () => void): void;
    #private;
}
import type { KvorumError } from './errors.js';
