export class Outbox {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {number} connections
     */
    constructor(cluster: import("./cluster.js").Cluster, connections: number);
    servedAt: number;
    /** With one connection, applications rely on their calls running one after another. */
    get sharesRequests(): boolean;
    /** @param {Call} call */
    add(call: Call): void;
    /** @param {Call} call */
    remove(call: Call): void;
    /**
     * Returns the key's reads that have yet to be sent.
     * @param {string} key
     * @returns {Iterable<Call>}
     */
    readsOf(key: string): Iterable<Call>;
    #private;
}
import type { Call } from './call.js';
