/** @param {string} text @returns {any} */
export function parse(text: string): any;
/** @param {unknown} document @returns {string} */
export function stringify(document: unknown): string;
export function randomHex(): string;
