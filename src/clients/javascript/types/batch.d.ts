/** The retry loop of calls that share a request. Each attempt carries the calls that are left. */
export class Batch {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {Call[]} calls only reads, only writes, a pipeline, or one page
     * @param {{ onServed(): void, onOverloaded?(): void, releaseConnection(): void }} listener
     */
    constructor(cluster: import("./cluster.js").Cluster, calls: Call[], listener: {
        onServed(): void;
        onOverloaded?(): void;
        releaseConnection(): void;
    });
    servedAt: number;
    /** The number of calls without a result. */
    get size(): number;
    /** Ends every call, and never rejects. */
    run(): Promise<void>;
    /** @param {Call} call */
    remove(call: Call): void;
    describeFailure(): UnavailableError | undefined;
    #private;
}
import type { Call } from './call.js';
import { UnavailableError } from './errors.js';
