/**
 * An HTTP library could quote an invalid header in its error.
 * @param {unknown} token
 * @param {string} [advice] ends the error's message
 */
export function checkToken(token: unknown, advice?: string): string;
/** A fixed token, or one that is refreshed in the background once it is old or was rejected. */
export class Token {
    /** @param {string | TokenSupplier | undefined} token */
    constructor(token: string | TokenSupplier | undefined);
    /**
     * Starts a refresh if one is due.
     * @param {AbortSignal} signal
     * @returns {Promise<unknown> | undefined} what a request has to wait for, if anything
     */
    prepare(signal: AbortSignal): Promise<unknown> | undefined;
    /** @returns {Record<string, string>} */
    headers(): Record<string, string>;
    /** @param {string | undefined} authorization the header that a node has rejected */
    invalidate(authorization: string | undefined): void;
    #private;
}
export type TokenSupplier = () => string | Promise<string>;
