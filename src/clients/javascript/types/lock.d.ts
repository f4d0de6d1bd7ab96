/** An acquired lock, whose lease is renewed until it is closed or lost. */
export class FencedLock {
    /**
     * @param {import('./dispatcher.js').Dispatcher} dispatcher
     * @param {string} name
     * @param {import('./lease.js').Lease} lease
     * @param {() => void} onEnded is called when the lock is lost, and after its release
     */
    constructor(dispatcher: import("./dispatcher.js").Dispatcher, name: string, lease: import("./lease.js").Lease, onEnded: () => void);
    name: string;
    /** The fencing token, which is greater than that of every earlier holder. */
    get token(): bigint;
    /** Aborts when the lock is lost, with a LockLostError as its reason. */
    get signal(): AbortSignal;
    /** Returns whether the lease is still valid, by the clock alone. Once false, it stays false. */
    isHeld(): boolean;
    /**
     * Resolves with the reason when the lock is lost, and never after close().
     * @returns {Promise<string>}
     */
    lost(): Promise<string>;
    /**
     * Releases the lock. The first call throws LockLostError if the lock was lost. A release that
     * fails is logged, and retried in the background.
     */
    close(): Promise<void>;
    /**
     * Releases the lock after a failed job. It ignores atLeast, so that another process can retry, and
     * throws no LockLostError, which would hide the job's error.
     */
    closeNow(): Promise<void>;
    /**
     * Stops holding the lock, but keeps others out. Returns a secret with which any process can call
     * attachLock() once. After a KvorumError, such as LockLostError, the lock is released instead.
     * Either way, close() then does nothing.
     * @param {number} ttl how long the lock waits to be attached; at least the rest of atLeast
     */
    detach(ttl: number): Promise<string>;
    [Symbol.asyncDispose](): Promise<void>;
    #private;
}
