/**
 * Returns a name such as "Object" or "Date". Unlike instanceof, this works in Jest's sandbox.
 * @param {unknown} value
 */
export function typeName(value: unknown): string;
/**
 * @param {string} name
 * @param {unknown} value
 * @param {'string' | 'function'} expected
 */
export function checkType(name: string, value: unknown, expected: "string" | "function"): void;
/**
 * @param {string} name
 * @param {unknown} value
 */
export function checkDuration(name: string, value: unknown, { min }?: {
    min?: number | undefined;
}): number;
/**
 * Accepts whatever has a text of its own, such as a number or an id object, but no pattern.
 * @param {string} name
 * @param {unknown} value
 */
export function toText(name: string, value: unknown): string;
/**
 * @param {string} name
 * @param {number} value
 */
export function checkLimit(name: string, value: number): number;
/**
 * Refuses text that means no, such as an environment variable's, because it would count as true.
 * @param {string} name
 * @param {unknown} value
 */
export function checkFlag(name: string, value: unknown): boolean;
/**
 * Returns a plain copy of the options. A misspelt condition must not become an unconditional write,
 * and a Date must not pass for empty options.
 * @template {object} T
 * @param {T} options
 * @param {readonly string[]} known
 * @returns {T}
 */
export function checkOptions<T extends object>(options: T, known: readonly string[]): T;
