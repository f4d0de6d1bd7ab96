/**
 * Runs one operation or fetches one page. An abort throws the signal's reason, unless a write may have been applied.
 * @param {Transport} transport @param {Operation | string} what @param {CallOptions} options
 */
export function send(transport: Transport, what: Operation | string, options: CallOptions, urgent?: boolean): Promise<Json | KvorumError>;
export function run(transport: Transport, operation: Operation, options: CallOptions, urgent?: boolean): Promise<import("./operations.js").Entry | undefined>;
export function whether(write: Promise<unknown>): Promise<boolean>;
export class Call {
    /**
     * @param {Transport} transport @param {(Operation | string)[]} what @param {CallOptions} options
     * @param {boolean} urgent whether it does not wait for one of the client's connections
     */
    constructor(transport: Transport, what: (Operation | string)[], { timeout, signal }: CallOptions, urgent?: boolean);
    /** Whether a node has sent a result for each request, even if these were failures. */
    answered: boolean;
    /** The result of each request. */
    run(): Promise<(Json | KvorumError)[]>;
    #private;
}
export type CallOptions = {
    timeout?: number;
    signal?: AbortSignal;
};
import type { Transport } from './transport.js';
import type { Operation } from './operations.js';
import type { Json } from './errors.js';
import { KvorumError } from './errors.js';
