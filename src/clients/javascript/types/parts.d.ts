/**
 * @param {Dispatcher} dispatcher
 * @param {Operation[]} operations
 * @param {DispatchOptions} options
 */
export function runBatch(dispatcher: Dispatcher, operations: Operation[], options: DispatchOptions): Promise<Outcome[]>;
/**
 * The items of explicit batches that have not started. A later call to one of their keys starts
 * them early, so that it neither overtakes them nor waits for a whole bulk load.
 */
export class PendingItems {
    /** @param {string} key */
    has(key: string): boolean;
    /** @param {Item} item */
    add(item: Item): void;
    /** @param {Item} item */
    delete(item: Item): void;
    /**
     * @param {string} key
     * @param {Item} [before] the first item to leave waiting
     */
    startEarlier(key: string, before?: Item): void;
    #private;
}
import type { Dispatcher } from './dispatcher.js';
import type { Operation } from './operations.js';
import type { DispatchOptions } from './dispatcher.js';
import { Outcome } from './operations.js';
/** An operation of an explicit batch. It becomes a call when it starts. */
declare class Item {
    /**
     * @param {Dispatcher} dispatcher
     * @param {Operation} operation
     * @param {DispatchOptions} options
     */
    constructor(dispatcher: Dispatcher, operation: Operation, options: DispatchOptions);
    /** @type {Call | undefined} */
    call: Call | undefined;
    /** Whether its batch has an earlier write of its key. */
    followsWrite: boolean;
    operation: Operation;
    /** @param {Item[]} [part] the items to share a request with */
    start(part?: Item[]): Call;
    #private;
}
import type { Call } from './call.js';
export {};
