/** @import { Token } from './token.js' */
/** @typedef {{ method: string, headers: Record<string, string>, body?: string, signal: AbortSignal } & RequestInit} FetchOptions */
/** A request got no complete response. */
export class Broken extends Error {
}
export class Transport {
    /** @param {string[]} urls @param {Required<Omit<import('./client.js').Settings, 'token'>>} settings @param {Token} token */
    constructor(urls: string[], settings: Required<Omit<import("./client.js").Settings, "token">>, token: Token);
    ids: WriteIds;
    lockWaiters: Queues;
    /**
     * The locks that were released a moment ago.
     * @type {Map<string, import('./lock.js').FencedLock>}
     */
    releasedLocks: Map<string, import("./lock.js").FencedLock>;
    closed: boolean;
    /** How long the last large request waited for its response to begin. */
    lastUpload: number;
    /** Aborts when the client has closed. */
    signal: AbortSignal;
    endpoints: Endpoint[];
    settings: Required<Omit<import("./client.js").Settings, "token">>;
    token: Token;
    slots: Queues;
    /**
     * Runs a call, or all the calls of an update or batch. close() waits for it.
     * @template T @param {() => Promise<T>} work
     */
    admit<T>(work: () => Promise<T>, urgent?: boolean): Promise<T>;
    /** Ten calls earn one retry, so that retries cannot multiply an overload. */
    called(): void;
    mayRetry(): boolean;
    probeUnhealthy(): void;
    /**
     * To be called again and again while somebody waits for the endpoint. It counts as silent as soon as another one responds while its
     * probe is overdue. A slow cluster or client does not cause that.
     * @param {Endpoint} endpoint @param {number} interval
     */
    suspect(endpoint: Endpoint, interval: number): void;
    close(): Promise<void>;
    #private;
}
/** One request and its response, possibly after a probe. Without a body it is a GET, and with one a POST. It must be aborted in the end. */
export class Exchange {
    /** @param {Transport} transport @param {Endpoint} endpoint @param {AbortSignal} signal */
    constructor(transport: Transport, endpoint: Endpoint, signal: AbortSignal);
    sent: boolean;
    activeAt: number;
    status: number;
    contentType: string;
    endpoint: Endpoint;
    aborted: boolean;
    abort(): void;
    /** Any response will do, because not every proxy forwards probes. A server error comes from a proxy whose node is gone. */
    probe(): Promise<void>;
    /** @param {string} path @param {Record<string, string>} headers @param {string} [body] */
    open(path: string, headers: Record<string, string>, body?: string): Promise<void>;
    /** The next piece of the response's body, or undefined at its end. */
    read(): Promise<string | undefined>;
    /** The body as at most `count` lines, of which the last has all the rest. The size limit is for each, as a batch can be any size. */
    readAll(count?: number): Promise<string[]>;
    #private;
}
export type FetchOptions = {
    method: string;
    headers: Record<string, string>;
    body?: string;
    signal: AbortSignal;
} & RequestInit;
import { WriteIds } from './writes.js';
import { Queues } from './queues.js';
import { Endpoint } from './endpoints.js';
import type { Token } from './token.js';
