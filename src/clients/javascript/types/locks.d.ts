/**
 * @typedef {object} LockOptions
 * @property {number} [maxWait] how long to wait for the lock; by default 10,000, or 0 with atLeast
 * @property {number} [lease] how long the lock is held without a renewal; by default 20,000
 * @property {number} [margin] how much longer others must wait after that; by default 10,000
 * @property {number} [atLeast] how long others are kept out, even after a release
 * @property {string} [holder] the name that others see
 * @property {AbortSignal} [signal] ends the wait
 */
export const LOCK_OPTIONS: string[];
/** How one client's callers share their waits for locks. */
export class Locks {
    /** @param {import('./dispatcher.js').Dispatcher} dispatcher */
    constructor(dispatcher: import("./dispatcher.js").Dispatcher);
    /**
     * @param {string} name
     * @param {string} secret
     * @param {LockOptions} options
     */
    attach(name: string, secret: string, options: LockOptions): Promise<FencedLock | undefined>;
    /**
     * @param {string} name
     * @param {LockOptions} options
     * @param {{ readFirst?: boolean, detachedId?: string }} [approach]
     */
    acquire(name: string, options: LockOptions, { readFirst, detachedId }?: {
        readFirst?: boolean;
        detachedId?: string;
    }): Promise<FencedLock>;
    #private;
}
export type LockOptions = {
    /**
     * how long to wait for the lock; by default 10,000, or 0 with atLeast
     */
    maxWait?: number | undefined;
    /**
     * how long the lock is held without a renewal; by default 20,000
     */
    lease?: number | undefined;
    /**
     * how much longer others must wait after that; by default 10,000
     */
    margin?: number | undefined;
    /**
     * how long others are kept out, even after a release
     */
    atLeast?: number | undefined;
    /**
     * the name that others see
     */
    holder?: string | undefined;
    /**
     * ends the wait
     */
    signal?: AbortSignal | undefined;
};
import { FencedLock } from './lock.js';
