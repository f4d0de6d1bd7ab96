// @ts-check
/* global console */
// Sends a request to one target after another, by the rules of src/docs/develop/http.md.
import { sleep } from 'k6';
import http from 'k6/http';
import { Counter, Rate, Trend } from 'k6/metrics';
import { authorization } from './credentials.js';
import { targets } from './env.js';
import { Write, hasHeardTime, hearTime } from './ids.js';

/**
 * @typedef {object} Request
 * @property {string} method
 * @property {string} path
 * @property {string[]} [query]
 * @property {unknown} [body] sent as JSON
 * @property {Record<string, string>} [headers]
 * @property {{name: string, op: string}} tags
 * @property {'plain' | 'conditional'} [write] absent for a request that can be repeated as it is
 * @property {number} [waitMillis] how long a node may hold it
 */

/** @typedef {{status: number, headers: Record<string, string>, json: (name: string) => unknown}} Response */

/**
 * How one attempt ended.
 * @typedef {object} Attempt
 * @property {Response | null} response null unless a node gave it
 * @property {string} trouble what went wrong, in words
 * @property {boolean} isUnknown whether it may have been applied, although it failed
 * @property {boolean} mayPass whether another attempt may end differently
 */

// Twice a node's default timeout.
const ATTEMPT_MILLIS = 4000;
// Once all targets have failed, another round begins only within this time. A write in doubt is worth the longer one.
const REFUSED_MILLIS = 1000;
const IN_DOUBT_MILLIS = 9000;
const PAUSE_SECONDS = 0.1;
const FIRST_BACKOFF_MILLIS = 500;
const LONGEST_BACKOFF_MILLIS = 30_000;

// These refusals are remembered with a write's id, so they also hold for its earlier attempts.
const VERDICTS = ['precondition_failed', 'not_found', 'not_a_number', 'overflow'];

// A healthy node gives these errors too, if the machine is slow. Any other error may be due to slowness once a request is this old.
const TIMING_CODES = ['request_timeout', 'deadline_expired', 'outcome_unknown', 'id_too_old', 'clock_skew'];
const SLOW_MILLIS = 1000;

// k6 would count each attempt in this metric of its own. It leaves out those without a responseCallback, so it can count requests.
const failedRequests = new Rate('http_req_failed');
const failovers = new Counter('kvorum_failovers');
const errorFailovers = new Counter('kvorum_failovers_after_errors');
const internalErrors = new Counter('kvorum_internal_errors');
const failoverDuration = new Trend('kvorum_failover_duration', true);

/** @type {Map<string, {untilMillis: number, backoffMillis: number}>} the targets that this user tries last */
const avoided = new Map();
let hasLoggedInternalError = false;

/** The summary omits a metric without samples. */
export function startCounters() {
  [failovers, errorFailovers, internalErrors].forEach((counter) => counter.add(0));
}

/**
 * Sends a request of the load, and counts it as failed unless it ends with one of these statuses.
 * @param {Request} request
 * @param {number[]} expected
 */
export function measured(request, expected) {
  if (request.write && !hasHeardTime()) {
    send({ method: 'GET', path: '/health/live', tags: { name: 'GET /health/live', op: 'setup' } });
  }
  const began = Date.now();
  const { response, attempts, errors } = send(request);
  failedRequests.add(!expected.includes(response.status), request.tags);
  if (attempts > 1) {
    failovers.add(attempts - 1, request.tags);
    errorFailovers.add(errors, request.tags);
    if (!request.waitMillis) {
      failoverDuration.add(Date.now() - began, request.tags);
    }
  }
  return response;
}

/**
 * Gives the response that ends the request. As from a node, its status is 504 if a write may have been applied, and 503 if no node
 * was reached. Also gives the number of attempts, and how many of them were repeated because of a node's own error.
 * @param {Request} request
 */
export function send(request) {
  const write = request.write && new Write(request.write === 'plain');
  const began = Date.now();
  /** @type {string[]} */
  let untried = targets;
  let errors = 0;
  for (let attempts = 1; ; attempts++) {
    const target = choose(untried);
    untried = untried.filter((other) => other !== target);
    const { response, isUnknown, mayPass } = attempt(target, request, write?.nextAttempt());
    const isRepeatable = !write || !isUnknown || write.doubt();
    const code = response === null || response.status < 400 ? undefined : field(response, 'code');
    // Repeats would multiply an overload, and hide it from the results.
    const isWanted = write?.isInDoubt || code !== 'overloaded';
    const hasTime = untried.length > 0 || Date.now() - began < (write?.isInDoubt ? IN_DOUBT_MILLIS : REFUSED_MILLIS);
    if (!(mayPass && isRepeatable && isWanted && hasTime)) {
      const isDecided = response !== null && (response.status < 400 || VERDICTS.includes(code));
      return { response: write?.isInDoubt && !isDecided ? withoutBody(504) : (response ?? withoutBody(503)), attempts, errors };
    }
    if (response !== null && isOwnError(response, Date.now() - began)) {
      errors++;
    }
    if (untried.length === 0) {
      sleep(PAUSE_SECONDS);
      untried = targets;
    }
  }
}

/**
 * Whether a node's error is one that a slow machine does not explain. Slowness can also make a node call itself sick.
 * @param {Response} error
 * @param {number} elapsedMillis since the request began
 */
function isOwnError(error, elapsedMillis) {
  return elapsedMillis < SLOW_MILLIS && !TIMING_CODES.includes(field(error, 'code')) && error.headers['X-Kvorum-Sick'] === undefined;
}

/**
 * Any node coordinates any key, so a request goes to one of the healthy targets at random.
 * @param {string[]} untried
 */
function choose(untried) {
  const healthy = untried.filter((target) => (avoided.get(target)?.untilMillis ?? 0) <= Date.now());
  const best = healthy.length > 0 ? healthy : untried;
  return best[Math.floor(Math.random() * best.length)];
}

/**
 * Sends a request once.
 * @param {string} target
 * @param {Request} request
 * @param {string[]} [id] the parameters of a write's id
 * @returns {Attempt}
 */
export function attempt(target, request, id = []) {
  const query = [...(request.query ?? []), ...id].join('&');
  const body = request.body === undefined ? null : JSON.stringify(request.body);
  const parameters = {
    headers: { ...authorization, Accept: 'application/json', ...(body && { 'Content-Type': 'application/json' }), ...request.headers },
    tags: request.tags,
    timeout: ATTEMPT_MILLIS + (request.waitMillis ?? 0),
    redirects: 0,
    // k6 documents null, but its types lack it.
    responseCallback: /** @type {never} */ (null),
    // Otherwise k6 logs a warning for each attempt at a dead node.
    throw: true,
  };
  const sentMillis = Date.now();
  /** @type {Attempt} */
  let ended;
  try {
    ended = judge(http.request(request.method, `${target}${request.path}${query && '?'}${query}`, body, parameters));
  } catch (failure) {
    const trouble = /** @type {Error} */ (failure).message.replace(/^\w+ ".*?": /, '');
    ended = { response: null, trouble, isUnknown: !/^(dial|lookup)\b/.test(trouble), mayPass: true };
  }
  const { status, headers } = ended.response ?? {};
  const isHealthy = headers !== undefined && headers['X-Kvorum-Sick'] === undefined;
  // A starting node names no time, although the cluster takes ids.
  if (headers?.['X-Kvorum-Time'] !== undefined || (isHealthy && (status === 200 || status === 400))) {
    hearTime(headers['X-Kvorum-Time'], sentMillis);
  }
  if (status === 500) {
    countInternalError(target, request, ended.trouble);
  }
  note(target, isHealthy);
  return ended;
}

/**
 * A node's 500 is a bug, even if another node then serves the request. Each user logs only its first one.
 * @param {string} target
 * @param {Request} request
 * @param {string} detail
 */
function countInternalError(target, request, detail) {
  internalErrors.add(1, request.tags);
  if (!hasLoggedInternalError) {
    hasLoggedInternalError = true;
    console.error(`${target} answered ${request.tags.name} with 500: ${detail}`);
  }
}

/**
 * @param {Response} response
 * @returns {Attempt}
 */
function judge(response) {
  const { status } = response;
  if ([200, 300, 304].includes(status) && response.headers['X-Request-Id'] !== undefined) {
    return { response, trouble: '', isUnknown: false, mayPass: false };
  }
  if (!String(field(response, 'type')).startsWith('urn:kvorum:problem:')) {
    const wasTurnedAway = status >= 300 && status < 500 && status !== 408 && status !== 499;
    const trouble = `status ${status}, which is not from a Kvorum node`;
    return { response: null, trouble, isUnknown: !wasTurnedAway, mayPass: ![413, 414, 431].includes(status) };
  }
  if (status === 404 || status === 412) {
    return { response, trouble: '', isUnknown: false, mayPass: false };
  }
  const isUnknown = status === 500 || status === 504;
  // After clock_skew, the time in this response corrects the next attempt.
  const mayPass = isUnknown ? field(response, 'repeatable') !== false : field(response, 'retryable') || field(response, 'code') === 'clock_skew';
  return { response, trouble: field(response, 'detail'), isUnknown, mayPass };
}

/**
 * @param {string} target
 * @param {boolean} isHealthy
 */
function note(target, isHealthy) {
  if (isHealthy) {
    avoided.delete(target);
    return;
  }
  const backoffMillis = Math.min(2 * (avoided.get(target)?.backoffMillis ?? FIRST_BACKOFF_MILLIS / 2), LONGEST_BACKOFF_MILLIS);
  avoided.set(target, { untilMillis: Date.now() + backoffMillis, backoffMillis });
}

/**
 * @param {number} status
 * @returns {Response}
 */
function withoutBody(status) {
  return { status, headers: {}, json: () => undefined };
}

/**
 * A member of the response's JSON. Undefined if there is none: the check that wanted it then fails and says so.
 * @param {Response} response
 * @param {string} name
 * @returns {any}
 */
export function field(response, name) {
  try {
    return response.json(name);
  } catch {
    return undefined;
  }
}
