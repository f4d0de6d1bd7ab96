export class Outbox {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {number} connections
     */
    constructor(cluster: import("./cluster.js").Cluster, connections: number);
    servedAt: number;
    /** @param {Call} call */
    add(call: Call): void;
    /** @param {Call} call */
    remove(call: Call): void;
    #private;
}
import type { Call } from './call.js';
