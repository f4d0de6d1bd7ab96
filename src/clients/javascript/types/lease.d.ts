/** @import { Dispatcher, DispatchOptions } from './dispatcher.js' */
/** @import { Entry } from './entry.js' */
/**
 * What a lease is taken on.
 * @typedef {object} Subject
 * @property {string} key
 * @property {string} label names it in messages, such as 'lock "report"'
 * @property {Record<string, string | undefined>} [fields] further members of each written value
 * @property {boolean} [mayLapse] whether renewals go on after the lease has run out, and write the
 *   key again if it has expired
 */
/**
 * A write that asks for the key. Its TTL is by default the lease with its margin. Without `ifMatch`,
 * the key must have no value.
 * @typedef {{ ttl?: number, ifMatch?: string } & DispatchOptions} Claim
 */
/** Timers stand still while the machine sleeps, so the clocks are read at least this often. */
export const CHECK_INTERVAL: 500;
export function hashSecret(secret: string): Promise<string>;
/** One contender's requests to acquire, renew and release a lease. */
export class Lease {
    /**
     * @param {Dispatcher} dispatcher
     * @param {Subject} subject
     * @param {import('./locks.js').LockOptions} options
     */
    constructor(dispatcher: Dispatcher, subject: Subject, options: import("./locks.js").LockOptions);
    fencingToken: bigint;
    /** Until when the key stays, even after a release. */
    keptUntil: number;
    id: string;
    /**
     * That of the last value which is known to be this contender's.
     * @type {string | undefined}
     */
    etag: string | undefined;
    /**
     * Why the last renewal failed, if it did.
     * @type {Error | undefined}
     */
    renewalError: Error | undefined;
    /** Whether a release was refused, and no read has shown that the key was held without a break. */
    wasTaken: boolean;
    duration: number;
    atLeast: number;
    ttl: number;
    /** @returns {import('./plan.js').Terms} */
    get terms(): import("./plan.js").Terms;
    remaining(): number;
    /**
     * The fields tell a pending entry from the result that replaces it, which has the same id.
     * @param {Entry} entry
     */
    owns({ value }: Entry): boolean;
    /**
     * Makes one attempt, and returns false if another contender was faster. A lease begins only with
     * an acknowledged write, so one of unknown outcome that turns out to stand is made again.
     * @param {Claim} claim
     */
    acquire(claim: Claim): Promise<boolean>;
    /**
     * Like acquire(), but begins no lease. A reservation that leaves no ETag has already expired.
     * @param {Claim} claim
     */
    reserve(claim: Claim): Promise<boolean>;
    /**
     * Renews the lease until the signal aborts, the lease runs out, or the key is lost.
     * @param {AbortSignal} signal
     * @returns {Promise<string | undefined>} why the key is lost, if it is
     */
    keepRenewing(signal: AbortSignal): Promise<string | undefined>;
    /**
     * One step of keepRenewing(), which does not keep the process alive.
     * @returns {Promise<string | undefined>} why the key is lost, if it is
     */
    renewIfDue(): Promise<string | undefined>;
    /**
     * Leaves a value whose id is the hash of a new secret, and returns that unless the key was lost.
     * The value counts as this contender's, so a retry writes it again, and release() undoes it.
     * @param {number} ttl
     */
    detach(ttl: number): Promise<string | undefined>;
    /** Logs a failure. In an outage, the attempts go on in the background. */
    release(): Promise<void>;
    /**
     * Undoes an acquisition that has failed. In an outage, this goes on in the background.
     * @param {unknown} cause
     */
    abandon(cause: unknown): Promise<void>;
    /** @param {DispatchOptions} options */
    read(options: DispatchOptions): Promise<Entry<any> | undefined>;
    #private;
}
/**
 * What a lease is taken on.
 */
export type Subject = {
    key: string;
    /**
     * names it in messages, such as 'lock "report"'
     */
    label: string;
    /**
     * further members of each written value
     */
    fields?: Record<string, string | undefined> | undefined;
    /**
     * whether renewals go on after the lease has run out, and write the
     * key again if it has expired
     */
    mayLapse?: boolean | undefined;
};
/**
 * A write that asks for the key. Its TTL is by default the lease with its margin. Without `ifMatch`,
 * the key must have no value.
 */
export type Claim = {
    ttl?: number;
    ifMatch?: string;
} & DispatchOptions;
import type { Entry } from './entry.js';
import type { DispatchOptions } from './dispatcher.js';
import type { Dispatcher } from './dispatcher.js';
