export namespace POLL_BACKOFF {
    let initial: number;
    let max: number;
}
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
};
import type { Answer } from './plan.js';
import type { Circumstances } from './plan.js';
