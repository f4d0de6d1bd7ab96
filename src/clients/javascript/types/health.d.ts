/** @import { Endpoint } from './endpoints.js' */
/** How often an endpoint that owes a response is looked at. */
export const REVIEW_INTERVAL: 50;
/** The least time between two probes of such an endpoint. */
export const PROBE_INTERVAL: 250;
/** Probes endpoints in the background. An idle client sends no probes. */
export class HealthChecks {
    /** @param {import('./cluster.js').Cluster} cluster */
    constructor(cluster: import("./cluster.js").Cluster);
    probeUnhealthy(): void;
    /**
     * Goes on reviewing an endpoint after its callers have given up, until it responds or counts as
     * unresponsive. No call with a short deadline lives long enough to find that out.
     * @param {Endpoint} endpoint
     */
    monitorSilence(endpoint: Endpoint): void;
    /**
     * Is called regularly while a request waits for the endpoint. The endpoint counts as unresponsive
     * once another one responds while its own probe is overdue. A slow cluster or client does not
     * cause that.
     * @param {Endpoint} endpoint
     * @param {number} interval the least time between two probes
     */
    suspect(endpoint: Endpoint, interval: number, { isLenient }?: {
        isLenient?: boolean | undefined;
    }): void;
    #private;
}
import type { Endpoint } from './endpoints.js';
