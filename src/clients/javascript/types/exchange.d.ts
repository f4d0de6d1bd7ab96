/** @import { HttpRequest, HttpResponse, PendingRequest } from './transport.js' */
/**
 * One request and its response, possibly after a probe. An exchange records what it learns about
 * the endpoint's health and the cluster's time. It must be closed.
 */
export class Exchange {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {import('./endpoints.js').Endpoint} endpoint
     * @param {AbortSignal} [signal] closes the exchange
     */
    constructor(cluster: import("./cluster.js").Cluster, endpoint: import("./endpoints.js").Endpoint, signal?: AbortSignal);
    /** Whether the request may have reached a node. */
    isSent: boolean;
    isClosed: boolean;
    /**
     * Whether a hang-up only makes calls avoid the endpoint. That suits a probe that no call waits
     * for: behind a proxy that drops probes, an unresponsive endpoint never recovers.
     */
    isLenient: boolean;
    activeAt: number;
    endpoint: import("./endpoints.js").Endpoint;
    /** The response's status, or 0 before there is one. */
    get status(): number;
    get contentType(): string;
    /** Whether close() would still keep the request from the node. */
    get isBuffered(): boolean;
    close(): void;
    /** Lets the process exit while the request is open. Returns false if the transport cannot. */
    unref(): boolean;
    /**
     * Any response will do, because not every proxy forwards probes. A server error comes from a
     * proxy whose node is gone.
     */
    probe(): Promise<void>;
    /**
     * Resolves once the response has begun.
     * @param {string} path
     * @param {HttpRequest} request
     */
    send(path: string, request: HttpRequest): Promise<void>;
    /** Returns the next chunk of the body, or undefined at its end. */
    read(): Promise<string | undefined>;
    /** Returns the whole body. */
    text(): Promise<string>;
    #private;
}
import type { HttpRequest } from './transport.js';
