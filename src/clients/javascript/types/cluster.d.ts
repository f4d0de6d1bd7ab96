/**
 * What the calls, watches and locks of one client know about the cluster, and how they reach it.
 */
export class Cluster {
    /**
     * @param {string[]} urls
     * @param {ReturnType<typeof import('./settings.js').resolveSettings>} settings
     * @param {import('./transport.js').Transport} transport
     */
    constructor(urls: string[], settings: ReturnType<typeof import("./settings.js").resolveSettings>, transport: import("./transport.js").Transport);
    /** Aborts when the client has closed. */
    signal: AbortSignal;
    writeIds: WriteIds;
    retryBudget: RetryBudget;
    /** @type {Probes} */
    probes: Probes;
    /** How long the last large request waited for its response to begin. */
    lastUploadTime: number;
    /** True until a batch's response arrives damaged, as behind a proxy that passes only text. */
    acceptsDetached: boolean;
    /** How many attempts are still open although their callers have given up. */
    abandonedAttempts: number;
    /**
     * The inserts that may be waiting at a node.
     * @type {Set<import('./call.js').Call>}
     */
    queuedCalls: Set<import("./call.js").Call>;
    endpoints: import("./endpoints.js").Endpoint[];
    settings: {
        timeout: number | undefined;
        token: string | (() => string | Promise<string>) | undefined;
        fetch: import("./transport.js").Fetch | undefined;
        connections: number;
        waitQueue: number;
        retryWrites: boolean;
        maxAnswerBytes: number;
    };
    token: Token;
    transport: import("./transport.js").Transport;
    /** Whether requests follow a replaced global fetch, which may happen at any time. */
    get usesHook(): boolean;
    /** Only the transport of node:http has hooks to look for. All others use fetch throughout. */
    get usesFetch(): boolean;
    /** Whether a request can be sent twice without the client's knowledge. A hook may retry. */
    get mayResend(): boolean;
    /** Has each endpoint's name looked up once, so that a failover waits for no name server. */
    prefetchNames(): void;
    nextRequestId(): string;
    /**
     * Starts a timer that neither keeps the process alive nor outlives the client.
     * @param {number} delay
     * @param {() => void} callback
     */
    schedule(delay: number, callback: () => void): void;
    /**
     * Adds advice to a failure that a hook in fetch may have caused.
     * @param {import('./errors.js').KvorumError} error
     */
    explain(error: import("./errors.js").KvorumError): import("./errors.js").KvorumError;
    close(): Promise<void>;
    #private;
}
import { WriteIds } from './writes.js';
import { RetryBudget } from './retries.js';
import { Probes } from './probes.js';
import { Token } from './token.js';
