/** @import { Answer, Circumstances, Step } from './plan.js' */
/**
 * @typedef {object} Waiter
 * @property {string} name the lock's
 * @property {import('./lease.js').Lease} lease
 * @property {number} deadline
 * @property {AbortSignal} signal
 * @property {boolean} readFirst
 * @property {string} [detachedId] that of the only value to replace. The key is then never created
 */
/** Ends an acquisition, because its secret is wrong, used or expired. Applications never see it. */
export class NotDetachedError extends Error {
}
export function backoffAfter(refusal: unknown): {
    initial: number;
    max: number;
};
/** Takes the steps that the plan chooses for one caller, until it has the lock or gives up. */
export class Acquisition {
    /**
     * @param {import('./dispatcher.js').Dispatcher} dispatcher
     * @param {Waiter} waiter
     */
    constructor(dispatcher: import("./dispatcher.js").Dispatcher, waiter: Waiter);
    /**
     * The latest request, which runs on after an abort.
     * @type {Promise<Answer> | undefined}
     */
    request: Promise<Answer> | undefined;
    /**
     * Resolves once the lease has begun.
     * @param {number} since when the client began to wait for the lock
     * @param {() => Omit<Circumstances, 'left'>} observe
     */
    run(since: number, observe: () => Omit<Circumstances, "left">): Promise<void>;
    #private;
}
export type Waiter = {
    /**
     * the lock's
     */
    name: string;
    lease: import("./lease.js").Lease;
    deadline: number;
    signal: AbortSignal;
    readFirst: boolean;
    /**
     * that of the only value to replace. The key is then never created
     */
    detachedId?: string | undefined;
};
import type { Answer } from './plan.js';
import type { Circumstances } from './plan.js';
