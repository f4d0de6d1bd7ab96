/** @import { HttpRequest, HttpResponse, PendingRequest } from './transport.js' */
/**
 * One request and its response, possibly after a probe. An exchange reports what it sees to the
 * endpoint, and records the cluster's time. It must be closed.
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
    /** Whether the last request found no connection at all. */
    isUnreachable: boolean;
    activeAt: number;
    endpoint: import("./endpoints.js").Endpoint;
    /** The response's status, or 0 before there is one. */
    get status(): number;
    get contentType(): string;
    /** Whether the account's rights have narrowed the listing in the response. */
    get isPartial(): boolean;
    /** Whether close() would still keep the request from the node. */
    get isBuffered(): boolean;
    close(): void;
    /** Lets the process exit during this request and the next. Returns false if it cannot. */
    unref(): boolean;
    /**
     * Any response will do, because not every proxy forwards probes.
     * @param {Record<string, string>} [batchHeaders] make the probe an empty batch
     */
    probe(batchHeaders?: Record<string, string>): Promise<void>;
    /**
     * Resolves once the response has begun.
     * @param {string} path
     * @param {HttpRequest} request
     */
    send(path: string, request: HttpRequest): Promise<void>;
    /** Returns the next chunk of the body as text, or undefined at its end. */
    read(): Promise<string | undefined>;
    /** Returns the next chunk of the body, or undefined at its end. */
    readBytes(): Promise<Uint8Array<ArrayBufferLike> | undefined>;
    /** Returns the whole body. */
    text(): Promise<string>;
    #private;
}
import type { HttpRequest } from './transport.js';
