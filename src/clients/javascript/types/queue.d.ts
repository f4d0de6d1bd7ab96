/** Lets one insert wait at its key's home until the key is free, longest waiter first. */
export class QueueTerms {
    /**
     * @param {number} since when the client began to wait for the key
     * @param {number} wait
     * @param {AbortSignal} signal ends the wait, but not the call, which must learn its outcome
     */
    constructor(since: number, wait: number, signal: AbortSignal);
    wasQueued: boolean;
    signal: AbortSignal;
    /** Returns how long a node may hold an attempt that begins now. */
    holdTime(): number;
    headers(): {
        'X-Kvorum-Queue-Ms': string;
        'X-Kvorum-Waited-Ms': string;
    };
    /** @param {import('./call.js').Result} result */
    record({ document, error }: import("./call.js").Result): void;
    #private;
}
