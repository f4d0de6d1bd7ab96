/** @typedef {{ startedAt: number, endedAt: number }} Span */
/** What one client remembers about its recent updates of one key. */
export class Pacing {
    /** @param {Span} attempt */
    recordWrite(attempt: Span): void;
    /**
     * Returns the delay before the retry.
     * @param {Span} attempt
     */
    recordConflict(attempt: Span): number;
    /**
     * Returns how long the next attempt has to wait. The pause is too short to fail an update.
     * @param {{ time: number, remaining: number }} update
     */
    takePause({ time, remaining }: {
        time: number;
        remaining: number;
    }): number;
    #private;
}
/** The pacing of the most recently updated keys. */
export class PacingCache {
    /** @param {string} key */
    get(key: string): Pacing;
    #private;
}
export type Span = {
    startedAt: number;
    endedAt: number;
};
