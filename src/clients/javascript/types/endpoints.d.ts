/** @param {string | string[]} given @param {boolean} tls whether host:port means HTTPS */
export function parseEndpoints(given: string | string[], tls: boolean): string[];
export class Endpoint {
    /** @param {string} url */
    constructor(url: string);
    silent: boolean;
    saysSick: boolean;
    probing: boolean;
    heardAt: number;
    probedAt: number;
    overloadedAt: number;
    url: string;
    /** 0 if it is healthy, and higher the worse it is. */
    rank(): number;
    /** The time within which it should answer. Nodes need about 200 ms to route around an unresponsive peer. */
    patience(): number;
    heard(): void;
    /** @param {number} took */
    served(took: number): void;
    /** A node can pass probes while it fails calls, so the time doubles if it fails again soon. */
    avoid(): void;
    #private;
}
export function best(endpoints: Endpoint[]): Endpoint;
