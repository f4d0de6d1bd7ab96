/**
 * Returns whether a node wrote this document. The errors of API gateways have a "code" too.
 * @param {any} document
 */
export function isProblem(document: any): boolean;
/**
 * @param {Json} problem
 * @returns {KvorumError}
 */
export function nodeError(problem: Json, { isWrite }?: {
    isWrite?: boolean | undefined;
}): KvorumError;
/**
 * A response that no node wrote counts as an outage, unless it rejects the request's size.
 * @param {number} status
 * @returns {KvorumError}
 */
export function proxyError(status: number, { isWrite }?: {
    isWrite?: boolean | undefined;
}): KvorumError;
/**
 * Returns whether a caller that is prepared to wait should try again.
 * @param {unknown} error
 */
export function isTransient(error: unknown): boolean;
export function shedError(): UnavailableError;
/**
 * Returns whether a node or this client has refused a call because of an overload.
 * @param {unknown} error
 * @returns {error is UnavailableError}
 */
export function isOverload(error: unknown): error is UnavailableError;
/**
 * Returns whether that was this client, so that the call was never sent.
 * @param {unknown} error
 */
export function wasShed(error: unknown): boolean;
/**
 * Returns whether the error reports a lost lock, also as a cause, in an AggregateError or in a
 * SuppressedError. The code identifies it, because a program can load two copies of this client.
 * @param {unknown} error
 */
export function reportsLostLock(error: unknown): boolean;
/**
 * Returns whether a further request would only count as another failed login.
 * @param {unknown} error
 */
export function isDeniedLogin(error: unknown): boolean;
export function closedError(): RejectedError;
/**
 * @param {string} subject
 * @param {number} limit
 */
export function tooLargeError(subject: string, limit: number): RejectedError;
/** @param {string} prefix */
export function partialListError(prefix: string): RejectedError;
/**
 * Returns whether a conditional write was applied, instead of throwing for its condition.
 * @param {Promise<unknown>} write
 */
export function wasApplied(write: Promise<unknown>): Promise<boolean>;
/**
 * Returns whether a node lacked the processor time to start a call. Its other refusals as
 * overloaded concern one key or a slow disk, and must not hold up the remaining calls.
 * @param {unknown} error
 */
export function wasNotStarted(error: unknown): boolean;
/** @typedef {Record<string, any>} Json */
/** A failed call. A write may have been applied only if the error is an UnknownOutcomeError. */
export class KvorumError extends Error {
    /**
     * @param {string} message
     * @param {Json} [problem]
     * @param {ErrorOptions} [options]
     */
    constructor(message: string, problem?: Json, options?: ErrorOptions);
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
/** The lock was lost before its release, so another holder may have run meanwhile. */
export class LockLostError extends KvorumError {
}
/** Another caller of once() was still running its function when the wait ended. */
export class InProgressError extends KvorumError {
}
/** The key of once() was used for a request with another fingerprint. Nothing was run. */
export class FingerprintMismatchError extends KvorumError {
}
/** The function of once() has run, but its result is not known to be stored. */
export class ResultNotStoredError extends KvorumError {
    /**
     * What the function returned. Only the caller that ran it has this.
     * @type {any}
     */
    result: any;
}
/** The key has several values, so the application has to merge them. */
export class SiblingsError extends KvorumError {
}
/** The write was sent but not confirmed. It may have been applied, or may still be. */
export class UnknownOutcomeError extends KvorumError {
}
/** A request got no complete response. Applications never see this error. */
export class ConnectionError extends Error {
}
export type Json = Record<string, any>;
