/** An acquired lock, whose lease is renewed until it is closed or lost. */
export class FencedLock {
    /**
     * @param {import('./dispatcher.js').Dispatcher} dispatcher
     * @param {string} name
     * @param {import('./lease.js').Lease} lease
     * @param {{ onReleased(): void, onLost(): void }} listener
     */
    constructor(dispatcher: import("./dispatcher.js").Dispatcher, name: string, lease: import("./lease.js").Lease, listener: {
        onReleased(): void;
        onLost(): void;
    });
    name: string;
    /** The fencing token, which is greater than that of every earlier holder. */
    get token(): bigint;
    /** Aborts when the lock is lost, with a KvorumError as its reason. */
    get signal(): AbortSignal;
    /** Returns whether the lease is still valid, by the clock alone. Once false, it stays false. */
    isHeld(): boolean;
    /**
     * Resolves with the reason when the lock is lost, and never after close().
     * @returns {Promise<string>}
     */
    lost(): Promise<string>;
    /** Releases the lock. A failure is only logged, and the lock then expires. */
    close(): Promise<void>;
    /** Like close(), but ignores atLeast, so that another process can retry a failed job. */
    closeNow(): Promise<void>;
    [Symbol.asyncDispose](): Promise<void>;
    #private;
}
