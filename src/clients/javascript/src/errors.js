// The errors, and which response becomes which.

/** @typedef {Record<string, any>} Json */

/** A failed call. A write may have been applied only if the error is an UnknownOutcomeError. */
export class KvorumError extends Error {
  name = 'KvorumError';

  /** @param {string} detail @param {Json} [problem] @param {ErrorOptions} [options] */
  constructor(detail, problem = {}, options = undefined) {
    super(detail, options);
    /** The node's problem document. */
    this.problem = problem;
    /** @type {string} */
    this.code = problem.code ?? '';
    /** @type {number} */
    this.status = problem.status ?? 0;
    /** @type {string | undefined} */
    this.requestId = problem.requestId;
  }
}

/** A temporary failure. Nothing was applied, so the call is safe to repeat. */
export class UnavailableError extends KvorumError {
  name = 'UnavailableError';
  /** @type {string} */
  code = this.problem.code ?? 'unavailable';
}

/** The request is invalid or forbidden, or exceeds a quota. Nothing was applied. */
export class RejectedError extends KvorumError {
  name = 'RejectedError';
}

/** A condition, or a bound of an add, was not met. Nothing was applied. */
export class ConditionFailedError extends KvorumError {
  name = 'ConditionFailedError';
  /** @type {string | undefined} */
  etag = this.problem.etag;
  /** @type {number | bigint | undefined} */
  value = this.problem.value;
  expires = this.problem.expires ? new Date(this.problem.expires) : undefined;
}

/** Somebody else held the lock until the wait ended. */
export class LockHeldError extends KvorumError {
  name = 'LockHeldError';
  code = 'lock_held';
}

/** The key has several values, so the application has to merge them. */
export class SiblingsError extends KvorumError {
  name = 'SiblingsError';
  code = 'siblings';
}

/** The write was sent but not confirmed. It may have been applied, or may still be. */
export class UnknownOutcomeError extends KvorumError {
  name = 'UnknownOutcomeError';
  /** @type {string} */
  code = this.problem.code ?? 'outcome_unknown';
}

/**
 * Whether a node wrote this document. The errors of API gateways have members such as "code" too.
 * @param {any} document
 */
export const isProblem = (document) => String(document?.type).startsWith('urn:kvorum:problem:');

/** @param {Json} problem @param {boolean} write @returns {KvorumError} */
export function failureOf(problem, write) {
  const { status, detail, code } = problem;
  const outcome = problem.outcome ?? (status < 500 || [501, 503, 507].includes(status) ? 'not_applied' : 'unknown');
  if (write && outcome !== 'not_applied') return new UnknownOutcomeError(detail, problem);
  if (status === 412) return new ConditionFailedError(detail, problem);
  const mayPass = status === 408 || (status >= 500 && status !== 501 && code !== 'quota_exceeded');
  return new (mayPass ? UnavailableError : RejectedError)(detail, problem);
}

/**
 * A response that no node wrote counts as an outage, unless it rejects the size of the request.
 * @param {number} status @param {boolean} write @returns {KvorumError}
 */
export function proxyFailure(status, write) {
  if ([413, 414, 431].includes(status)) {
    const detail = `A proxy rejected the request as too large (${status}). Increase its limit, or connect to a node directly`;
    return new RejectedError(detail, { code: 'too_large', status });
  }
  // Proxies use 408 and 499 even for requests that they have forwarded.
  const turnedAway = status >= 300 && status < 500 && status !== 408 && status !== 499;
  const detail = `HTTP ${status} is not a complete Kvorum response. Check that the address points to a node or its proxy`;
  return new (write && !turnedAway ? UnknownOutcomeError : UnavailableError)(detail, { code: '', status });
}

export const closed = () => new RejectedError('The client is closed', { code: 'closed' });

/** @param {string} what @param {number} limit */
export const tooLarge = (what, limit) =>
  new RejectedError(`${what} exceeds the client's limit of ${limit} bytes. Increase maxAnswerBytes`, { code: 'too_large' });

/**
 * A misspelt condition must not become an unconditional write. A bad signal must fail before its call joins a queue.
 * @param {Json} options @param {string[]} known
 */
export function checkOptions(options, known) {
  if (typeof options !== 'object') throw new TypeError(`Options must be an object, got a ${typeof options}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown) throw new TypeError(`Unknown option "${unknown}"; expected one of: ${known.join(', ')}`);
  const { signal } = options;
  if (signal != null && !(signal instanceof AbortSignal)) throw new TypeError('signal must be an AbortSignal, such as controller.signal');
}
