/**
 * A place in a key's queue. Its owner must leave, whether or not its turn has come.
 * @typedef {object} Turn
 * @property {Promise<void>} ready resolves when all earlier turns have left
 * @property {() => void} leave
 * @property {() => boolean} hasLeft
 * @property {ChainedProgress} progress that of the whole queue
 */
/** A fair mutex for each key, within one client. */
export class KeyedMutex {
    /**
     * @param {string} key
     * @returns {Turn}
     */
    join(key: string): Turn;
    #private;
}
/**
 * A place in a key's queue. Its owner must leave, whether or not its turn has come.
 */
export type Turn = {
    /**
     * resolves when all earlier turns have left
     */
    ready: Promise<void>;
    leave: () => void;
    hasLeft: () => boolean;
    /**
     * that of the whole queue
     */
    progress: ChainedProgress;
};
import { ChainedProgress } from './deadline.js';
