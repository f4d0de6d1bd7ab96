/** @import { Call } from './call.js' */
/**
 * @typedef {object} Placement
 * @property {import('./outbox.js').Outbox} outbox where the call goes next
 * @property {boolean} isBlocking whether later calls wait for it
 * @property {boolean} isExclusive whether it runs beside no other blocking call
 */
/** Holds calls back until they may be sent. Only keys with a blocking call have a queue. */
export class KeyQueues {
    /** @param {number} maxRunning how many writes of one key may run at once */
    constructor(maxRunning: number);
    /**
     * @param {string} key
     * @param {Call} call
     * @param {Placement} placement
     */
    add(key: string, call: Call, placement: Placement): void;
    #private;
}
export type Placement = {
    /**
     * where the call goes next
     */
    outbox: import("./outbox.js").Outbox;
    /**
     * whether later calls wait for it
     */
    isBlocking: boolean;
    /**
     * whether it runs beside no other blocking call
     */
    isExclusive: boolean;
};
export type Slot = {
    outbox: Placement["outbox"];
    isExclusive: boolean;
    position: number;
};
import type { Call } from './call.js';
