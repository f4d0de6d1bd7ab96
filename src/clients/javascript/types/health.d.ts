/** Probes endpoints in the background. An idle client sends no probes. */
export class HealthChecks {
    /** @param {import('./cluster.js').Cluster} cluster */
    constructor(cluster: import("./cluster.js").Cluster);
    probeUnhealthy(): void;
    /**
     * Is called regularly while a request waits for the endpoint. The endpoint counts as unresponsive
     * once another one responds while its own probe is overdue. A slow cluster or client does not
     * cause that.
     * @param {Endpoint} endpoint
     * @param {number} interval the least time between two probes
     */
    suspect(endpoint: Endpoint, interval: number): void;
    #private;
}
import type { Endpoint } from './endpoints.js';
