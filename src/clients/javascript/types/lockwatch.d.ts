/** Tells the first of a client's waiters when to try a lock. It is only a hint. */
export class LockWatch {
    /**
     * A call of awaitTurn() must follow, because only that closes the watch.
     * @param {import('./cluster.js').Cluster} cluster
     * @param {string} key
     * @param {() => void} onClosed
     */
    constructor(cluster: import("./cluster.js").Cluster, key: string, onClosed: () => void);
    pacing: LockPacing;
    /** Begins a wait, and returns how long it should leave the lock to others. */
    begin(): number;
    /**
     * Waits until the next attempt is due, and returns whether it is the first after a release.
     * @param {number} pause how long to wait if the watch tells nothing
     * @param {{ deadline: number, signal: AbortSignal }} limits
     */
    awaitTurn(pause: number, { deadline, signal }: {
        deadline: number;
        signal: AbortSignal;
    }): Promise<boolean>;
    #private;
}
import { LockPacing } from './lockpacing.js';
