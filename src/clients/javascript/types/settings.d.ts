/**
 * Checks the settings, and fills in their defaults.
 * @param {Settings} settings
 */
export function resolveSettings(settings: Settings): {
    timeout: number | undefined;
    token: string | (() => string | Promise<string>) | undefined;
    fetch: import("./transport.js").Fetch | undefined;
    connections: number;
    waitQueue: number;
    retryWrites: boolean;
    maxAnswerBytes: number;
};
/**
 * @typedef {object} Settings
 * @property {number} [timeout] the deadline of a call in milliseconds, including failover
 * @property {string | (() => string | Promise<string>)} [token] a token or JWT, or a function that
 *   is asked for it once a second
 * @property {number} [connections] how many requests are sent at once
 * @property {number} [waitQueue] how many further calls are accepted
 * @property {boolean} [retryWrites] whether writes of unknown outcome are repeated
 * @property {number} [maxAnswerBytes] the largest result, page or event
 * @property {import('./transport.js').Fetch} [fetch] sends all requests, and must not repeat any
 * @property {boolean} [direct] in Node, ignore a replaced global fetch or dispatcher
 */
export const SETTINGS: string[];
export const DEFAULT_CONNECTIONS: 32;
export type Settings = {
    /**
     * the deadline of a call in milliseconds, including failover
     */
    timeout?: number | undefined;
    /**
     * a token or JWT, or a function that
     * is asked for it once a second
     */
    token?: string | (() => string | Promise<string>) | undefined;
    /**
     * how many requests are sent at once
     */
    connections?: number | undefined;
    /**
     * how many further calls are accepted
     */
    waitQueue?: number | undefined;
    /**
     * whether writes of unknown outcome are repeated
     */
    retryWrites?: boolean | undefined;
    /**
     * the largest result, page or event
     */
    maxAnswerBytes?: number | undefined;
    /**
     * sends all requests, and must not repeat any
     */
    fetch?: import("./transport.js").Fetch | undefined;
    /**
     * in Node, ignore a replaced global fetch or dispatcher
     */
    direct?: boolean | undefined;
};
