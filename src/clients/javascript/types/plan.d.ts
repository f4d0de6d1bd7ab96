/**
 * In an outage a read fails harmlessly, whereas a write may take a key that nobody uses. A read
 * also gets past a node that hangs, which a write does only if it may be retried.
 * @param {Terms} terms
 * @param {number} left
 */
export function mayWriteFirst({ ttl, atLeast, retryWrites, readFirst }: Terms, left: number): boolean;
/**
 * Returns the timeout of a write without a read.
 * @param {number} left
 * @param {number} [wait] how long the write may wait in a node's queue
 */
export function blindTimeout(left: number, wait?: number): number;
/**
 * What the last answer has shown.
 * - START: nothing has been asked yet.
 * - FREE: a read has found no value.
 * - OURS: the key has this acquisition's value, but no lease has begun.
 * - HELD: a read has found another value, or a claim or confirmation was refused.
 * - QUEUED: an insert or reservation was refused after it had waited in a node's queue.
 * - REFUSED: an insert or reservation has ended without the key in any other way.
 * - FAILED: a read, claim or confirmation has failed.
 * - RESTED: a back-off has ended.
 * - ACQUIRED: the lease has begun.
 * @typedef {'START' | 'FREE' | 'OURS' | 'HELD' | 'QUEUED' | 'REFUSED' | 'FAILED' | 'RESTED'
 *   | 'ACQUIRED'} State
 */
/**
 * @typedef {object} Step
 * @property {keyof typeof TRANSITIONS | 'give_up' | 'hold'} do
 * @property {number} [wait] how long its write may wait in a node's queue
 * @property {number} [ttl] that of its write
 * @property {'absent' | 'match'} [if] the condition of its write
 */
/**
 * @typedef {'granted' | 'expired' | 'queued' | 'refused' | 'free' | 'ours' | 'held' | 'failed'
 *   | 'rested'} Answer
 */
/**
 * @typedef {object} Terms
 * @property {number} ttl the lease with its margin
 * @property {number} atLeast
 * @property {boolean} retryWrites
 * @property {boolean} [readFirst] whether the lock is expected to be held
 * @property {boolean} [mayResend] whether the transport may send a request twice
 */
/**
 * @typedef {object} Circumstances
 * @property {number} left what remains of maxWait
 * @property {'free' | 'scarce' | 'none'} connections those on which an insert can wait
 * @property {boolean} heldHere whether another caller of this client holds the lock
 */
/** The longest TTL for which an unowned lock is risked, and how long its removal is retried. */
export const MAX_BLIND_TTL: 60000;
export class AcquisitionPlan {
    /** @param {Terms} terms */
    constructor(terms: Terms);
    /** @type {State} */
    state: State;
    /**
     * @param {Circumstances} circumstances
     * @returns {Step}
     */
    next({ left, connections, heldHere }: Circumstances): Step;
    /**
     * @param {Step} step
     * @param {Answer} answer
     */
    record(step: Step, answer: Answer): void;
    #private;
}
/**
 * What the last answer has shown.
 * - START: nothing has been asked yet.
 * - FREE: a read has found no value.
 * - OURS: the key has this acquisition's value, but no lease has begun.
 * - HELD: a read has found another value, or a claim or confirmation was refused.
 * - QUEUED: an insert or reservation was refused after it had waited in a node's queue.
 * - REFUSED: an insert or reservation has ended without the key in any other way.
 * - FAILED: a read, claim or confirmation has failed.
 * - RESTED: a back-off has ended.
 * - ACQUIRED: the lease has begun.
 */
export type State = "START" | "FREE" | "OURS" | "HELD" | "QUEUED" | "REFUSED" | "FAILED" | "RESTED" | "ACQUIRED";
export type Step = {
    do: keyof typeof TRANSITIONS | "give_up" | "hold";
    /**
     * how long its write may wait in a node's queue
     */
    wait?: number | undefined;
    /**
     * that of its write
     */
    ttl?: number | undefined;
    /**
     * the condition of its write
     */
    if?: "absent" | "match" | undefined;
};
export type Answer = "granted" | "expired" | "queued" | "refused" | "free" | "ours" | "held" | "failed" | "rested";
export type Terms = {
    /**
     * the lease with its margin
     */
    ttl: number;
    atLeast: number;
    retryWrites: boolean;
    /**
     * whether the lock is expected to be held
     */
    readFirst?: boolean | undefined;
    /**
     * whether the transport may send a request twice
     */
    mayResend?: boolean | undefined;
};
export type Circumstances = {
    /**
     * what remains of maxWait
     */
    left: number;
    /**
     * those on which an insert can wait
     */
    connections: "free" | "scarce" | "none";
    /**
     * whether another caller of this client holds the lock
     */
    heldHere: boolean;
};
declare namespace TRANSITIONS {
    namespace insert {
        let granted: string;
        let queued: string;
        let refused: string;
        let failed: string;
    }
    namespace read {
        export let free: string;
        export let ours: string;
        export let held: string;
        let failed_1: string;
        export { failed_1 as failed };
    }
    namespace claim {
        let granted_1: string;
        export { granted_1 as granted };
        let refused_1: string;
        export { refused_1 as refused };
        let failed_2: string;
        export { failed_2 as failed };
    }
    namespace reserve {
        let granted_2: string;
        export { granted_2 as granted };
        export let expired: string;
        let queued_1: string;
        export { queued_1 as queued };
        let refused_2: string;
        export { refused_2 as refused };
        let failed_3: string;
        export { failed_3 as failed };
    }
    namespace confirm {
        let granted_3: string;
        export { granted_3 as granted };
        let refused_3: string;
        export { refused_3 as refused };
        let failed_4: string;
        export { failed_4 as failed };
    }
    namespace back_off {
        let rested: string;
    }
}
export {};
