/** @param {string[]} urls */
export function createEndpoints(urls: string[]): Endpoint[];
/**
 * Returns the first of the endpoints with the lowest count.
 * @param {Endpoint[]} endpoints
 */
export function healthiest(endpoints: Endpoint[]): Endpoint;
/**
 * Returns the distinct base URLs.
 * @param {string | string[]} endpoints
 * @param {'http' | 'https'} defaultScheme
 */
export function parseEndpoints(endpoints: string | string[], defaultScheme: "http" | "https"): string[];
export class Endpoint {
    /** @param {string} url */
    constructor(url: string);
    /** @type {Endpoint[]} */
    others: Endpoint[];
    /** Whether a request or a probe got no response, and nothing has arrived since. */
    isUnresponsive: boolean;
    /** Whether the node has reported itself as sick, or its proxy has failed a probe. */
    isSick: boolean;
    /** Whether the last background probe got no response. Some proxies never pass one. */
    missesProbes: boolean;
    /** Whether the probe before a write is an empty batch, because the usual one got no response. */
    probesByBatch: boolean;
    heardAt: number;
    overloadedAt: number;
    url: string;
    /** The count of the rule. */
    get failures(): number;
    /** The time within which the node should respond. */
    get latencyLimit(): number;
    get needsRecoveryProbe(): boolean;
    /**
     * Whether a call that waits for the other endpoint should move to this one.
     * @param {Endpoint} other
     */
    isBetterThan(other: Endpoint): boolean;
    /**
     * Records an attempt that failed, was overdue or was given up. One that was given up early moves
     * no waiting call, because a hedge would make a write start over.
     * @param {number} givenUpAfter how long it had been silent, if it was given up
     */
    recordFailure(givenUpAfter?: number): void;
    /** Records a connection that was refused, or that broke under a call or a watch. */
    recordDisconnect(): void;
    /** Records that any part of a response has arrived. */
    recordData(): void;
    /** @param {{ status: number, saysSick: boolean, sentAt: number, isProbe: boolean }} response */
    recordResponse({ status, saysSick, sentAt, isProbe }: {
        status: number;
        saysSick: boolean;
        sentAt: number;
        isProbe: boolean;
    }): void;
    /** @param {number} latency */
    recordLatency(latency: number): void;
    /**
     * Returns whether a background probe is due, which must then be ended.
     * @param {number} interval the least time between two probes
     */
    beginProbe(interval: number): boolean;
    /** @param {{ isAnswered: boolean }} outcome */
    endProbe({ isAnswered }: {
        isAnswered: boolean;
    }): void;
    /**
     * Returns which endpoints to probe while a request waits for this one. It is unresponsive once
     * another one responds while its own probe is overdue. A slow cluster or client does not cause
     * that, so a frozen node can be left long before its probe times out.
     * @returns {Endpoint[]}
     */
    reviewSilence(): Endpoint[];
    /**
     * Returns whether to close a connection that was late or led to a failing node, so that a load
     * balancer chooses again. A client closes only one a second, because a deadline that is too short
     * for any node would otherwise cost a connection per call.
     */
    tryReconnect(): boolean;
    #private;
}
/**
 * Decides when a watch leaves its endpoint. It ignores the counts, or each cancelled call would move
 * it. A watch that began at an endpoint in trouble has found no better one, and tolerates that
 * trouble for as long as it lasts.
 *
 * Until it is synced, it stays through pauses that are shorter than a probe's timeout. A node that
 * loads a large prefix has such pauses, and the next node would have to start over.
 */
export class WatchHealth {
    /** @param {Endpoint} endpoint */
    constructor(endpoint: Endpoint);
    recordSync(): void;
    /** @param {{ isOpen: boolean }} watch whether its response has begun */
    shouldLeave({ isOpen }: {
        isOpen: boolean;
    }): boolean;
    #private;
}
