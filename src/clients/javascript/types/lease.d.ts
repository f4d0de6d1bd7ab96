/** One contender's requests to acquire, renew and release a lock. */
export class Lease {
    /**
     * @param {Dispatcher} dispatcher
     * @param {string} name
     * @param {import('./locks.js').LockOptions} options
     */
    constructor(dispatcher: Dispatcher, name: string, options: import("./locks.js").LockOptions);
    fencingToken: bigint;
    /** Until when the key stays, even after a release. */
    keptUntil: number;
    name: string;
    duration: number;
    atLeast: number;
    remaining(): number;
    timeToRenewal(): number;
    /**
     * Makes one attempt. The signal does not abort the write, because a release needs its result.
     * @param {AbortSignal} signal
     */
    acquire(signal: AbortSignal): Promise<void>;
    /**
     * Makes one attempt.
     * @param {AbortSignal} signal
     * @returns {Promise<string | undefined>} why the lock is lost, if it is
     */
    renew(signal: AbortSignal): Promise<string | undefined>;
    /** A failure is only logged, because the key then expires. */
    release(): Promise<void>;
    #private;
}
import type { Dispatcher } from './dispatcher.js';
