/** @param {string} literal */
export function isBigInteger(literal: string): boolean;
/**
 * @param {string} text
 * @returns {any}
 */
export function parse(text: string): any;
/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
export function isContainer(value: unknown): value is Record<string, unknown>;
/**
 * Parses JSON, and lets the caller convert the number literals that it selects.
 * @param {string} text
 * @param {object} literals
 * @param {(literal: string) => boolean} literals.select
 * @param {(literal: string) => unknown} literals.revive
 * @returns {any}
 */
export function parseLiterals(text: string, { select, revive }: {
    select: (literal: string) => boolean;
    revive: (literal: string) => unknown;
}): any;
/**
 * @param {unknown} document
 * @param {LiteralSource} [literalSource]
 */
export function stringify(document: unknown, literalSource?: LiteralSource): string;
/**
 * Sees each member of a document that is being written, and may return a number literal for it.
 */
export type LiteralSource = (holder: object, name: string, value: unknown) => string | undefined;
