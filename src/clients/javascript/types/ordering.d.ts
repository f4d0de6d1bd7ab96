/**
 * @typedef {object} Placement
 * @property {import('./outbox.js').Outbox} [outbox] where the call goes next, unless it is there
 * @property {boolean} [isUrgent] whether it waits for nothing but an exclusive write
 * @property {boolean} [hasPredecessor] whether it may follow a write of its own explicit batch
 * @property {boolean} [hasSuccessor] whether an explicit batch has a later item for the key
 * @property {Call} [earlierAdd] an add in whose request it travels
 */
/** Holds calls back until they may be sent. */
export class KeyQueues {
    /**
     * @param {import('./outbox.js').Outbox} outbox that of the application's calls
     * @param {number} maxWrites how many writes of one key may run at once
     */
    constructor(outbox: import("./outbox.js").Outbox, maxWrites: number);
    /**
     * @param {string} key
     * @param {Call} call
     * @param {Placement} placement
     */
    add(key: string, call: Call, placement: Placement): void;
    /** @param {string} key */
    runningCalls(key: string): ReadonlyMap<Call, unknown> | undefined;
    #private;
}
export type Placement = {
    /**
     * where the call goes next, unless it is there
     */
    outbox?: import("./outbox.js").Outbox | undefined;
    /**
     * whether it waits for nothing but an exclusive write
     */
    isUrgent?: boolean | undefined;
    /**
     * whether it may follow a write of its own explicit batch
     */
    hasPredecessor?: boolean | undefined;
    /**
     * whether an explicit batch has a later item for the key
     */
    hasSuccessor?: boolean | undefined;
    /**
     * an add in whose request it travels
     */
    earlierAdd?: Call | undefined;
};
export type Slot = {
    placement: Placement;
    /**
     * in a pipeline, that of the whole
     */
    kind: "read" | "atomic" | "exclusive" | "mixed";
    /**
     * grows in the order in which the calls were made
     */
    position: number;
    isPipelined?: boolean | undefined;
    /**
     * whether it is a read that was sent while writes were running
     */
    hasPassed: boolean;
    /**
     * whether it is a write that has failed an attempt
     */
    isFailing: boolean;
};
import type { Call } from './call.js';
