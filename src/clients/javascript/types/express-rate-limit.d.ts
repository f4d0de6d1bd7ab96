/** @typedef {{ totalHits: number, resetTime: Date | undefined }} Hits */
/** A store for express-rate-limit. Each count is a key that expires with its window. */
export class KvorumRateLimitStore {
    /**
     * @param {import('./client.js').Kvorum} kv a client, which the application still has to close
     * @param {{ prefix?: string }} [options] limiters with the same prefix and window share counts
     */
    constructor(kv: import("./client.js").Kvorum, options?: {
        prefix?: string;
    });
    /** @readonly */
    readonly prefix: string;
    /** @param {{ windowMs: number }} options */
    init({ windowMs }: {
        windowMs: number;
    }): void;
    /**
     * @param {string} key
     * @returns {Promise<Hits | undefined>}
     */
    get(key: string): Promise<Hits | undefined>;
    /**
     * @param {string} key
     * @returns {Promise<Hits>}
     */
    increment(key: string): Promise<Hits>;
    /**
     * A refund after the window's end has nothing to refund, and must not create a key.
     * @param {string} key
     */
    decrement(key: string): Promise<void>;
    /** @param {string} key */
    resetKey(key: string): Promise<void>;
    resetAll(): Promise<void>;
    #private;
}
export type Hits = {
    totalHits: number;
    resetTime: Date | undefined;
};
