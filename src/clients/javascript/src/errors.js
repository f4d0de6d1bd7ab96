// The errors, and which response becomes which.

/** @typedef {Record<string, any>} Json */

/** A failed call. A write may have been applied only if the error is an UnknownOutcomeError. */
export class KvorumError extends Error {
  name = 'KvorumError';

  /**
   * @param {string} message
   * @param {Json} [problem]
   * @param {ErrorOptions} [options]
   */
  constructor(message, problem = {}, options = undefined) {
    super(message, options);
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

/** The lock was lost before its release, so another holder may have run meanwhile. */
export class LockLostError extends KvorumError {
  name = 'LockLostError';
  code = 'lock_lost';
}

/** Another caller of once() was still running its function when the wait ended. */
export class InProgressError extends KvorumError {
  name = 'InProgressError';
  code = 'in_progress';
}

/** The key of once() was used for a request with another fingerprint. Nothing was run. */
export class FingerprintMismatchError extends KvorumError {
  name = 'FingerprintMismatchError';
  code = 'fingerprint_mismatch';
}

/** The function of once() has run, but its result is not known to be stored. */
export class ResultNotStoredError extends KvorumError {
  name = 'ResultNotStoredError';
  code = 'result_not_stored';
  /**
   * What the function returned. Only the caller that ran it has this.
   * @type {any}
   */
  result;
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

/** A request got no complete response. Applications never see this error. */
export class ConnectionError extends Error {}

/**
 * Returns whether a node wrote this document. The errors of API gateways have a "code" too.
 * @param {any} document
 */
export function isProblem(document) {
  return String(document?.type).startsWith('urn:kvorum:problem:');
}

/**
 * @param {Json} problem
 * @returns {KvorumError}
 */
export function nodeError(problem, { isWrite = false } = {}) {
  const { status, detail, code, outcome } = problem;
  const isRefusal = outcome
    ? outcome === 'not_applied'
    : status < 500 || [501, 503, 507].includes(status);
  if (isWrite && !isRefusal) return new UnknownOutcomeError(detail, problem);
  if (status === 412) return new ConditionFailedError(detail, problem);
  const isTransient =
    status === 408 || (status >= 500 && status !== 501 && code !== 'quota_exceeded');
  return isTransient ? new UnavailableError(detail, problem) : new RejectedError(detail, problem);
}

/**
 * A response that no node wrote counts as an outage, unless it rejects the request's size.
 * @param {number} status
 * @returns {KvorumError}
 */
export function proxyError(status, { isWrite = false } = {}) {
  if ([413, 414, 431].includes(status)) {
    const message =
      `A proxy rejected the request as too large (${status}). ` +
      'Increase its limit, or connect to a node directly';
    return new RejectedError(message, { code: 'too_large', status });
  }
  // Proxies use 408 and 499 even for requests that they have forwarded.
  const isRefusal = status >= 300 && status < 500 && status !== 408 && status !== 499;
  const message =
    `HTTP ${status} is not a complete Kvorum response. ` +
    'Check that the address points to a node or its proxy';
  if (isWrite && !isRefusal) return new UnknownOutcomeError(message, { code: '', status });
  return new UnavailableError(message, { code: '', status });
}

/**
 * Returns whether a caller that is prepared to wait should try again.
 * @param {unknown} error
 */
export function isTransient(error) {
  const final = [RejectedError, FingerprintMismatchError, ResultNotStoredError];
  return error instanceof KvorumError && !final.some((type) => error instanceof type);
}

export function shedError() {
  return new UnavailableError(
    'The request was not sent, because this client makes more calls than the cluster can serve. ' +
      'Make fewer calls, or add capacity',
    { code: 'overloaded' },
  );
}

/**
 * Returns whether a node or this client has refused a call because of an overload.
 * @param {unknown} error
 * @returns {error is UnavailableError}
 */
export function isOverload(error) {
  return error instanceof UnavailableError && error.code === 'overloaded';
}

/**
 * Returns whether that was this client, so that the call was never sent.
 * @param {unknown} error
 */
export function wasShed(error) {
  return isOverload(error) && error.status === 0;
}

/**
 * Returns whether the error reports a lost lock, also as a cause, in an AggregateError or in a
 * SuppressedError. The code identifies it, because a program can load two copies of this client.
 * @param {unknown} error
 */
export function reportsLostLock(error) {
  // A set's loop also visits what it adds, and ends even if the causes form a cycle.
  const linked = new Set([error]);
  for (const each of linked) {
    const { code, cause, error: latest, suppressed, errors } = Object(each);
    if (code === 'lock_lost') return true;
    for (const link of [cause, latest, suppressed].concat(errors)) linked.add(link);
  }
  return false;
}

/**
 * Returns whether a further request would only count as another failed login.
 * @param {unknown} error
 */
export function isDeniedLogin(error) {
  return error instanceof RejectedError && error.code === 'unauthenticated';
}

export function closedError() {
  return new RejectedError('The client is closed', { code: 'closed' });
}

/**
 * @param {string} subject
 * @param {number} limit
 */
export function tooLargeError(subject, limit) {
  const message = `${subject} exceeds the client's limit of ${limit} bytes. Increase maxAnswerBytes`;
  return new RejectedError(message, { code: 'too_large' });
}

/** @param {string} prefix */
export function partialListError(prefix) {
  const keys = prefix ? `keys with the prefix ${JSON.stringify(prefix)}` : 'keys';
  const message =
    `The account can read only some of the ${keys}. Use a prefix that it can read in full, ` +
    'or set readableOnly: true to list only the readable keys';
  return new RejectedError(message, { code: 'forbidden', status: 403 });
}

/**
 * Returns whether a conditional write was applied, instead of throwing for its condition.
 * @param {Promise<unknown>} write
 */
export async function wasApplied(write) {
  try {
    await write;
    return true;
  } catch (error) {
    if (error instanceof ConditionFailedError) return false;
    throw error;
  }
}

/**
 * Returns whether a node lacked the processor time to start a call. Its other refusals as
 * overloaded concern one key or a slow disk, and must not hold up the remaining calls.
 * @param {unknown} error
 */
export function wasNotStarted(error) {
  return error instanceof UnavailableError && 'queuedMs' in error.problem;
}
