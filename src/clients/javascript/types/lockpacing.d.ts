/** One client's estimate of its place among the waiters for one lock. */
export class LockPacing {
    /** Those of them that have ended, and so were others'. */
    passed: number;
    /**
     * Begins a wait, and returns the delay of its first attempt.
     * @param {boolean} isFree
     */
    begin(isFree: boolean): number;
    /** The time until the attempt at a free lock. */
    delay(): number;
    wasJustReleased(): boolean;
    released(): void;
    acquired(): void;
    /** @param {number} duration that of the write */
    lost(duration: number): void;
    /**
     * @param {number} duration that of the write
     * @param {number} clusterTime its timestamp
     * @param {boolean} wasRefused whether an attempt of this wait found the lock held
     */
    won(duration: number, clusterTime: number, wasRefused: boolean): void;
    #private;
}
