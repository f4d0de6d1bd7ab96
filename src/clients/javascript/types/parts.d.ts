/**
 * @param {Dispatcher} dispatcher
 * @param {Operation[]} operations
 * @param {DispatchOptions} options
 */
export function runBatch(dispatcher: Dispatcher, operations: Operation[], options: DispatchOptions): Promise<Outcome[]>;
/** An operation of an explicit batch. It becomes a call when it starts. */
export class Item {
    /**
     * @param {Dispatcher} dispatcher
     * @param {Operation} operation
     * @param {DispatchOptions} options
     */
    constructor(dispatcher: Dispatcher, operation: Operation, options: DispatchOptions);
    /**
     * Is set from its start until its part has ended.
     * @type {Call | undefined}
     */
    call: Call | undefined;
    /** @type {Outcome | undefined} */
    outcome: Outcome | undefined;
    /** Whether its batch has an earlier write of its key, and that may not have ended. */
    hasPredecessor: boolean;
    /**
     * The add to its key that precedes it in its part.
     * @type {Item | undefined}
     */
    earlierAdd: Item | undefined;
    /**
     * The items with which it shares a request, unless it was started early.
     * @type {Item[] | undefined}
     */
    part: Item[] | undefined;
    /**
     * Its neighbours among the pending items of its key.
     * @type {Item | undefined}
     */
    previous: Item | undefined;
    /** @type {Item | undefined} */
    next: Item | undefined;
    operation: Operation;
    /** @param {Item[]} [part] the items to share a request with */
    start(part?: Item[]): Call;
    /** @param {import('./call.js').Result} result */
    end(result: import("./call.js").Result): void;
    #private;
}
/**
 * The items of explicit batches that have not started. A later call to one of their keys starts
 * them early, so that it neither overtakes them nor waits for a whole bulk load.
 */
export class PendingItems {
    /** @param {string} key */
    has(key: string): boolean;
    /** @param {Item} item */
    add(item: Item): void;
    /** @param {Item} item one that is pending */
    delete(item: Item): void;
    /** @param {string} key */
    startAll(key: string): void;
    #private;
}
import type { Dispatcher } from './dispatcher.js';
import type { Operation } from './operations.js';
import type { DispatchOptions } from './dispatcher.js';
import { Outcome } from './operations.js';
import type { Call } from './call.js';
