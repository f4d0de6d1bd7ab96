/** @typedef {{ method: string, headers: Record<string, string>, body?: string }} HttpRequest */
/**
 * @typedef {object} HttpResponse
 * @property {number} status
 * @property {(name: string) => string | undefined} header takes a name in lower case
 * @property {() => Promise<Uint8Array | undefined>} read returns the next chunk, or undefined at
 *   the end
 * @property {(chunk: Uint8Array) => string} decode keeps a split character for the next chunk
 */
/**
 * @typedef {object} PendingRequest
 * @property {Promise<HttpResponse>} response
 * @property {() => void} abort
 * @property {() => void} [unref]
 * @property {() => void} [discardConnection] keeps it from reuse, once the response has ended
 * @property {() => boolean} [isBuffered] whether a part of it has yet to leave the process
 */
/**
 * @typedef {object} Transport
 * @property {boolean} mayResend whether the runtime itself can send a request twice
 * @property {(url: string, request: HttpRequest) => PendingRequest} send
 * @property {(url: string) => boolean} [usesHook] whether requests follow a replaced global fetch
 * @property {(url: string, since: number) => boolean} [mayHaveMoved] whether the host's DNS answer
 *   in use is older than that time
 * @property {() => number} [resolvedAt] when a connection last waited for a host's first lookup
 * @property {(url: string) => boolean} [prefetch] looks a new host up; false means "ask again later"
 * @property {() => Promise<void>} [close]
 */
/** @typedef {HttpRequest & { signal: AbortSignal } & RequestInit} FetchOptions */
/** @typedef {(url: string, init: FetchOptions) => Promise<Response>} Fetch */
/** Bun, Deno and Electron also claim to be Node, but have their own HTTP stacks. */
export function isNode(): boolean;
/**
 * @param {Fetch} [customFetch]
 * @returns {Transport}
 */
export function fetchTransport(customFetch?: Fetch): Transport;
export type HttpRequest = {
    method: string;
    headers: Record<string, string>;
    body?: string;
};
export type HttpResponse = {
    status: number;
    /**
     * takes a name in lower case
     */
    header: (name: string) => string | undefined;
    /**
     * returns the next chunk, or undefined at
     * the end
     */
    read: () => Promise<Uint8Array | undefined>;
    /**
     * keeps a split character for the next chunk
     */
    decode: (chunk: Uint8Array) => string;
};
export type PendingRequest = {
    response: Promise<HttpResponse>;
    abort: () => void;
    unref?: (() => void) | undefined;
    /**
     * keeps it from reuse, once the response has ended
     */
    discardConnection?: (() => void) | undefined;
    /**
     * whether a part of it has yet to leave the process
     */
    isBuffered?: (() => boolean) | undefined;
};
export type Transport = {
    /**
     * whether the runtime itself can send a request twice
     */
    mayResend: boolean;
    send: (url: string, request: HttpRequest) => PendingRequest;
    /**
     * whether requests follow a replaced global fetch
     */
    usesHook?: ((url: string) => boolean) | undefined;
    /**
     * whether the host's DNS answer
     * in use is older than that time
     */
    mayHaveMoved?: ((url: string, since: number) => boolean) | undefined;
    /**
     * when a connection last waited for a host's first lookup
     */
    resolvedAt?: (() => number) | undefined;
    /**
     * looks a new host up; false means "ask again later"
     */
    prefetch?: ((url: string) => boolean) | undefined;
    close?: (() => Promise<void>) | undefined;
};
export type FetchOptions = HttpRequest & {
    signal: AbortSignal;
} & RequestInit;
export type Fetch = (url: string, init: FetchOptions) => Promise<Response>;
