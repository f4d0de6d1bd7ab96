/** @param {unknown} token */
export function checkedToken(token: unknown): string;
/** A fixed token, or one that a function supplies once it is a second old or was rejected. */
export class Token {
    /** @param {string | (() => string | Promise<string>) | undefined} token */
    constructor(token: string | (() => string | Promise<string>) | undefined);
    rejected(): void;
    /** @returns {Promise<Record<string, string>>} */
    headers(): Promise<Record<string, string>>;
    #private;
}
