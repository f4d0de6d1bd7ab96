/** @import { Entry } from './entry.js' */
/** @import { ExpiryOptions, WriteOptions } from './operations.js' */
/** What the function of an update returns to delete the key. */
export const DELETE: unique symbol;
/**
 * @typedef {object} UpdateRequest
 * @property {string} key
 * @property {(value: any) => unknown} change
 * @property {ExpiryOptions} expiry
 * @property {number} [timeout]
 * @property {AbortSignal} signal
 * @property {import('./admission.js').Ticket} ticket
 * @property {import('./mutex.js').KeyedMutex} mutex keeps a client's updates from defeating each
 *   other
 * @property {import('./pacing.js').Pacing} pacing
 */
/** One update: a read, the application's function and a conditional write, until that succeeds. */
export class Update {
    /**
     * @param {import('./dispatcher.js').Dispatcher} dispatcher
     * @param {UpdateRequest} request
     */
    constructor(dispatcher: import("./dispatcher.js").Dispatcher, request: UpdateRequest);
    /**
     * Returns the new value.
     * @returns {Promise<any>}
     */
    run(): Promise<any>;
    #private;
}
export type UpdateRequest = {
    key: string;
    change: (value: any) => unknown;
    expiry: ExpiryOptions;
    timeout?: number | undefined;
    signal: AbortSignal;
    ticket: import("./admission.js").Ticket;
    /**
     * keeps a client's updates from defeating each
     * other
     */
    mutex: import("./mutex.js").KeyedMutex;
    pacing: import("./pacing.js").Pacing;
};
import type { ExpiryOptions } from './operations.js';
