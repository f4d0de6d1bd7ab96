export const DEFAULT_TIMEOUT: 5000;
/** The progress of a queue whose head may itself wait in another queue. */
export class ChainedProgress {
    /** @returns {number} */
    get servedAt(): number;
    recordServed(): void;
    /** @param {Progress} head */
    setHead(head: Progress): void;
    #private;
}
/**
 * When a call times out. A timeout that the application has set is strict. The default one restarts
 * whenever a call ahead in the queue is served, so that a burst cannot fail at a healthy node.
 * It also restarts after a host's first lookup.
 */
export class Deadline {
    /**
     * @param {number | undefined} timeout
     * @param {import('./transport.js').Transport} [transport]
     */
    constructor(timeout: number | undefined, transport?: import("./transport.js").Transport);
    timeout: number;
    isStrict: boolean;
    /**
     * When a call was last served while this one waited behind it.
     * @returns {number}
     */
    get servedAt(): number;
    get startedAt(): number;
    remaining(): number;
    /** @param {Progress | undefined} queue the queue in which the call waits from now on */
    setQueue(queue: Progress | undefined): void;
    /**
     * Returns whether the promise settled before the deadline.
     * @param {Promise<unknown>} promise
     * @param {{ signal?: AbortSignal }} [options]
     */
    wait(promise: Promise<unknown>, options?: {
        signal?: AbortSignal;
    }): Promise<boolean>;
    #private;
}
/**
 * When a node last served a call of some queue.
 */
export type Progress = {
    readonly servedAt: number;
};
