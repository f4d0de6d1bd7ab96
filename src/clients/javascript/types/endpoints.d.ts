/**
 * Returns the first of the endpoints with the lowest rank.
 * @param {Endpoint[]} endpoints
 */
export function healthiest(endpoints: Endpoint[]): Endpoint;
/**
 * Returns the distinct base URLs.
 * @param {string | string[]} endpoints
 * @param {'http' | 'https'} defaultScheme
 */
export function parseEndpoints(endpoints: string | string[], defaultScheme: "http" | "https"): string[];
/** Calls prefer the endpoint with the lowest rank. */
export const Rank: Readonly<{
    HEALTHY: 0;
    AVOIDED: 1;
    SICK: 2;
    UNRESPONSIVE: 3;
}>;
export class Endpoint {
    /** @param {string} url */
    constructor(url: string);
    isUnresponsive: boolean;
    /** Whether the node has reported itself as sick. */
    isSick: boolean;
    isBeingProbed: boolean;
    respondedAt: number;
    /**
     * When the first request since the last response was sent, even if its caller has given up.
     * @type {number | undefined}
     */
    silentSince: number | undefined;
    probedAt: number;
    overloadedAt: number;
    url: string;
    /** @returns {number} */
    get rank(): number;
    /** The time within which the node should respond. */
    get latencyLimit(): number;
    recordResponse(): void;
    /** @param {number} latency */
    recordLatency(latency: number): void;
    /** A node can pass probes while it fails calls, so the backoff doubles if it fails again soon. */
    avoid(): void;
    #private;
}
