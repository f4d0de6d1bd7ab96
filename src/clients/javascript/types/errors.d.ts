/** @param {Json} problem @param {boolean} write @returns {KvorumError} */
export function failureOf(problem: Json, write: boolean): KvorumError;
/**
 * A response that no node wrote counts as an outage, unless it rejects the size of the request.
 * @param {number} status @param {boolean} write @returns {KvorumError}
 */
export function proxyFailure(status: number, write: boolean): KvorumError;
/**
 * A misspelt condition must not become an unconditional write. A bad signal must fail before its call joins a queue.
 * @param {Json} options @param {string[]} known
 */
export function checkOptions(options: Json, known: string[]): void;
/** @typedef {Record<string, any>} Json */
/** A failed call. A write may have been applied only if the error is an UnknownOutcomeError. */
export class KvorumError extends Error {
    /** @param {string} detail @param {Json} [problem] @param {ErrorOptions} [options] */
    constructor(detail: string, problem?: Json, options?: ErrorOptions);
    /** The node's problem document. */
    problem: Json;
    /** @type {string} */
    code: string;
    /** @type {number} */
    status: number;
    /** @type {string | undefined} */
    requestId: string | undefined;
}
/** A temporary failure. Nothing was applied, so the call is safe to repeat. */
export class UnavailableError extends KvorumError {
}
/** The request is invalid or forbidden, or exceeds a quota. Nothing was applied. */
export class RejectedError extends KvorumError {
}
/** A condition, or a bound of an add, was not met. Nothing was applied. */
export class ConditionFailedError extends KvorumError {
    /** @type {string | undefined} */
    etag: string | undefined;
    /** @type {number | bigint | undefined} */
    value: number | bigint | undefined;
    expires: Date | undefined;
}
/** Somebody else held the lock until the wait ended. */
export class LockHeldError extends KvorumError {
}
/** The key has several values, so the application has to merge them. */
export class SiblingsError extends KvorumError {
}
/** The write was sent but not confirmed. It may have been applied, or may still be. */
export class UnknownOutcomeError extends KvorumError {
}
export function isProblem(document: any): boolean;
export function closed(): RejectedError;
export function tooLarge(what: string, limit: number): RejectedError;
export type Json = Record<string, any>;
