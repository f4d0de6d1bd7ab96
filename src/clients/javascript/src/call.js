// The retry loop of one call: where and when it makes an attempt. Whether a write may be repeated is up to its Write.
//
// 1. A failed attempt is followed by one at the next endpoint. When all have been tried, another round begins after a pause, provided that
//    a write is in doubt or the refusal may pass.
// 2. An attempt that is overdue, or whose endpoint turns unhealthy, is hedged: the next one begins while it stays open.
// 3. An endpoint is avoided if it refused or delayed a call that another one then served.
//
// Operations on keys always travel as a batch, even alone. No URL library or proxy rewrites a key in a body, proxies do not repeat a POST,
// and a browser needs only one preflight.

import { best } from './endpoints.js';
import {
  closed, ConditionFailedError, failureOf, isProblem, KvorumError, proxyFailure, RejectedError, UnavailableError, UnknownOutcomeError,
} from './errors.js';
import { parse, randomHex } from './json.js';
import { Outcome } from './operations.js';
import { after, backoff, millis, now, onAbort, wait } from './time.js';
import { Broken, Exchange } from './transport.js';
import { isUnrepeatable, MAX_REFUSED_IDS, REFUSED_ID, Write } from './writes.js';

/** @import { Endpoint } from './endpoints.js' */
/** @import { Json } from './errors.js' */
/** @import { Operation } from './operations.js' */
/** @import { Transport } from './transport.js' */
/** @typedef {{ timeout?: number, signal?: AbortSignal }} CallOptions */

const MAX_OPEN_ATTEMPTS = 3;
const MAX_UNKNOWN_OUTCOMES = 5;
const LARGE_BYTES = 4096;
// In bytes a millisecond. A window expects a fast line, because a failover has to wait for it to close. A hedge expects a slow one,
// because it would make both uploads late.
const [FAST_LINE, SLOW_LINE] = [2000, 64];
const BATCH_HEADERS = { 'Content-Type': 'application/x-ndjson', Accept: 'application/x-ndjson', 'X-Kvorum-Buffer': 'true' };

/**
 * Runs one operation or fetches one page. An abort throws the signal's reason, unless a write may have been applied.
 * @param {Transport} transport @param {Operation | string} what @param {CallOptions} options
 */
export async function send(transport, what, options, urgent = false) {
  const [result] = await new Call(transport, [what], options, urgent).run();
  if (result instanceof UnavailableError && result.code === 'aborted') options.signal?.throwIfAborted();
  return result;
}

/** @param {Transport} transport @param {Operation} operation @param {CallOptions} options */
export const run = async (transport, operation, options, urgent = false) =>
  new Outcome(operation, await send(transport, operation, options, urgent)).entry;

/**
 * Whether a conditional write met its condition.
 * @param {Promise<unknown>} write
 */
export const whether = (write) => write.then(() => true, (failure) => {
  if (failure instanceof ConditionFailedError) return false;
  throw failure;
});

/** An operation on a key, or the path of a list's page. */
class Request {
  /** @type {Json | KvorumError | undefined} */
  result;

  /** @param {Transport} transport @param {Operation | string} what @param {number} deadline */
  constructor({ ids, settings }, what, deadline) {
    this.what = what;
    this.write = typeof what === 'string' || what.op === 'get' ? undefined : new Write(ids, what, settings.retryWrites, deadline);
  }

  /** @param {Exchange} attempt @param {number} window */
  line(attempt, window) {
    const { line } = /** @type {Operation} */ (this.what);
    const fields = this.write?.begin(attempt, window);
    return fields ? `${line.slice(0, -1)},${JSON.stringify(fields).slice(1)}\n` : `${line}\n`;
  }

  /** @param {Exchange} attempt @param {Json | KvorumError} result */
  judge(attempt, result) {
    const isFinal = result instanceof KvorumError
      ? this.write?.failed(attempt, result) ?? !(result instanceof UnavailableError)
      : this.write?.succeeded(attempt, result.timestamp) ?? true;
    if (isFinal) this.end(result);
  }

  /** @param {Json | KvorumError} result */
  end(result) {
    this.result = result;
    if (this.write?.inDoubt() && result instanceof KvorumError) {
      const { code, problem, requestId, message, cause = result } = result;
      const keepsCode = code === 'aborted' || (code && result instanceof UnknownOutcomeError);
      const detail = `The write was sent and may or may not have been applied. ${message}`;
      this.result = new UnknownOutcomeError(detail, keepsCode ? problem : { requestId }, { cause });
    }
    this.write?.end();
  }

  /** @param {Json} document */
  read(document) {
    if (isProblem(document)) return failureOf(document, Boolean(this.write));
    if (typeof this.what === 'string' ? Array.isArray(document.keys) : document.key === this.what.key) return document;
    throw new TypeError('the response belongs to another request');
  }
}

export class Call {
  /** Whether a node has sent a result for each request, even if these were failures. */
  answered = false;
  #transport;
  #timeout;
  #deadline;
  #signal;
  #urgent;
  #requests;
  #size;
  #untried;
  #end = new AbortController();
  #freeSlot = () => {};
  /** @type {Record<string, string>} */
  #headers = { 'X-Request-Id': randomHex() };
  /** @type {Map<Exchange, Promise<unknown>>} */
  #open = new Map();
  /** @type {Set<Endpoint>} */
  #blamed = new Set();
  /** @type {Map<string, string>} */
  #troubles = new Map();
  /** @type {Json} */
  #refusal = { requestId: this.#headers['X-Request-Id'] };
  #rounds = 0;
  #hedges = 0;
  #resends = 0;
  #unknownOutcomes = 0;
  #retryUntil = 0;

  /**
   * @param {Transport} transport @param {(Operation | string)[]} what @param {CallOptions} options
   * @param {boolean} urgent whether it does not wait for one of the client's connections
   */
  constructor(transport, what, { timeout = transport.settings.timeout, signal }, urgent = false) {
    this.#transport = transport;
    this.#timeout = millis('timeout', timeout);
    this.#deadline = now() + timeout;
    this.#signal = signal;
    this.#urgent = urgent;
    this.#requests = what.map((each) => new Request(transport, each, this.#deadline));
    this.#size = what.reduce((sum, each) => sum + (typeof each === 'string' ? 0 : each.bytes), 0);
    this.#untried = [...transport.endpoints];
  }

  /** The result of each request. */
  async run() {
    // The call itself is the reason that ends the driver, which tells that from an error.
    const end = () => this.#end.abort(this);
    const cleanups = [after(this.#timeout, end), onAbort(this.#signal, end), onAbort(this.#transport.signal, end)];
    /** @type {KvorumError | undefined} */
    let failure;
    try {
      await this.#drive();
    } catch (thrown) {
      if (thrown instanceof KvorumError) failure = thrown;
      else if (thrown !== this) throw thrown;
    } finally {
      cleanups.forEach((cleanup) => cleanup());
      this.#open.forEach((_, attempt) => this.#abort(attempt));
      this.#pending().forEach((request) => request.end(failure ?? this.#summary()));
      this.#freeSlot();
    }
    return this.#requests.map((request) => /** @type {Json | KvorumError} */ (request.result));
  }

  #pending() {
    return this.#requests.filter((request) => !request.result);
  }

  #writes() {
    return this.#pending().flatMap((request) => request.write ?? []);
  }

  #summary() {
    if (this.#signal?.aborted) return new UnavailableError('The call was aborted', { code: 'aborted' }, { cause: this.#signal.reason });
    const troubles = Array.from(this.#troubles, ([url, trouble]) => `${url}: ${trouble}`).join('; ');
    const unsent = `The request was not sent: it waited too long for its token, or for earlier calls (timeout: ${this.#timeout} ms)`;
    return new UnavailableError(troubles ? `No node could handle the request. ${troubles}` : unsent, this.#refusal);
  }

  /**
   * Every wait of the driver ends with the call.
   * @param {Promise<unknown> | null} promise
   */
  #wait(promise, limit = Infinity) {
    return wait(promise, limit, this.#end.signal);
  }

  async #drive() {
    const transport = this.#transport;
    if (transport.signal.aborted) throw closed();
    transport.called();
    await this.#wait(Promise.all(this.#writes().map((write) => write.turn.ready)));
    if (!this.#urgent) {
      const slot = transport.slots.join('');
      this.#freeSlot = slot.leave;
      await this.#wait(slot.ready);
    }
    const authorized = transport.token.headers().then((headers) => Object.assign(this.#headers, headers));
    await this.#wait(authorized);
    await authorized;
    // An attempt that the deadline cuts off would turn a definite failure into an unknown outcome.
    let target = this.#deadline - now() > Math.min(500, this.#timeout / 4) ? best(this.#untried) : undefined;
    while (target) {
      const delay = Math.max(0, ...this.#writes().map((write) => write.delay()));
      if (delay) await this.#wait(null, delay);
      this.#end.signal.throwIfAborted();
      if (this.#open.size === MAX_OPEN_ATTEMPTS) this.#abort([...this.#open.keys()][0]);
      this.#untried = this.#untried.filter((endpoint) => endpoint !== target);
      const attempt = new Exchange(transport, target, this.#end.signal);
      const ended = this.#attempt(attempt);
      this.#open.set(attempt, ended);
      target = await this.#hedge(attempt, ended) ?? await this.#retry(attempt, await ended);
    }
  }

  /**
   * The time to allow for the upload, which fetch does not show. The guess leaves time for a repeat, unless the line has just been slower.
   * @param {number} rate
   */
  #uploadTime(rate) {
    return Math.max(Math.min(this.#size / rate, this.#timeout / 4), this.#size < LARGE_BYTES ? 0 : 2 * this.#transport.lastUpload);
  }

  /** @param {Exchange} attempt */
  #abort(attempt) {
    attempt.abort();
    this.#open.delete(attempt);
    if (!this.#troubles.has(attempt.endpoint.url)) this.#troubles.set(attempt.endpoint.url, 'no response in time');
    if (!attempt.sent) this.#writes().forEach((write) => write.refused(attempt));
  }

  /**
   * Waits for the attempt. Returns undefined once it has ended, or else the endpoint at which to make another.
   * @param {Exchange} attempt @param {Promise<unknown>} ended
   */
  async #hedge(attempt, ended) {
    const [transport, { endpoint }] = [this.#transport, attempt];
    const overdue = 2.5 * endpoint.patience() * 2 ** this.#hedges + this.#uploadTime(SLOW_LINE);
    while (!await this.#wait(ended, 50)) {
      const quiet = now() - attempt.activeAt;
      if (quiet < endpoint.patience() / 2 || !this.#open.has(attempt)) continue;
      transport.suspect(endpoint, 250);
      if (!this.#writes().every((write) => write.canRepeat())) {
        if (endpoint.silent) this.#freeSlot();
        continue;
      }
      let target = best(this.#untried.length ? this.#untried : transport.endpoints);
      if (target.rank() >= endpoint.rank() || !(this.#untried.length || endpoint.silent)) {
        // A hedge supersedes a plain write's attempt, so it needs the time to take much longer.
        if (quiet < overdue || this.#deadline - now() < this.#timeout / 2 || !transport.mayRetry()) continue;
        this.#hedges++;
        // A second attempt at the same endpoint helps against a dead connection, and behind a load balancer.
        if (target.rank() > endpoint.rank()) target = endpoint;
      }
      this.#blamed.add(endpoint);
      if (!attempt.sent) this.#abort(attempt);
      return target;
    }
    return undefined;
  }

  /**
   * The endpoint of the attempt that follows a failed one, or undefined to give up.
   * @param {Exchange} attempt @param {KvorumError | undefined} failure
   */
  async #retry({ endpoint, sent }, failure) {
    if (!failure) return undefined;
    const { code, status } = failure;
    if (REFUSED_ID.includes(code) && this.#resends++ <= MAX_REFUSED_IDS) return endpoint;
    this.#blamed.add(endpoint);
    if (failure instanceof UnknownOutcomeError && ++this.#unknownOutcomes === MAX_UNKNOWN_OUTCOMES) return undefined;
    const mustGoOn = this.#open.size > 0 || this.#writes().some((write) => write.inDoubt());
    if (['overloaded', 'disk_full', 'memory_full'].includes(code)) {
      endpoint.overloadedAt = now();
      if (!mustGoOn && !this.#transport.mayRetry()) {
        // Leaving for a node that copes costs no budget. The pause lets the retries that were paid for find out whether there is one.
        const copes = (/** @type {Endpoint} */ other) => now() - other.overloadedAt > 1000;
        if (this.#untried.some(copes)) await this.#wait(null, 100);
        this.#untried = this.#untried.filter(copes);
        if (!this.#untried.length) return undefined;
      }
    } else if (['not_ready', 'voters_unavailable'].includes(code) || (status === 503 && !this.#size)) {
      this.#retryUntil = this.#deadline;
    } else if (sent) {
      this.#retryUntil ||= now() + 1000;
    }
    if (!this.#untried.length) {
      const pause = backoff(this.#rounds++, 40, 400);
      if (!mustGoOn && now() + pause > Math.min(this.#retryUntil, this.#deadline - endpoint.patience())) return undefined;
      await this.#wait(null, pause);
      this.#untried = [...this.#transport.endpoints];
    }
    return best(this.#untried);
  }

  /**
   * Makes the attempt, and ends the requests that it decides. Returns why others are still pending.
   * @param {Exchange} attempt
   */
  async #attempt(attempt) {
    const { endpoint } = attempt;
    let requests = this.#pending();
    /** @type {(Json | KvorumError)[]} */
    let results;
    try {
      await this.#probeFirst(attempt);
      if (attempt.aborted) return undefined;
      requests = this.#pending();
      results = await this.#send(attempt, requests);
    } catch (broken) {
      if (!(broken instanceof Broken || broken instanceof RejectedError)) throw broken;
      if (!attempt.aborted) endpoint.avoid();
      const refusal = broken instanceof RejectedError ? broken : new UnavailableError(broken.message);
      results = requests.map((request) => (request.write && attempt.sent ? new UnknownOutcomeError(broken.message) : refusal));
    }
    if (attempt.aborted) return undefined;
    attempt.abort();
    this.#open.delete(attempt);
    /** @type {KvorumError | undefined} */
    let failure;
    const answers = requests.map((request, index) => ({ request, result: results[index], isLost: isUnrepeatable(results[index]) }));
    for (const { request, result, isLost } of answers.sort((one, other) => Number(one.isLost) - Number(other.isLost))) {
      if (isLost && !request.result && this.#open.size) {
        // The batch's other requests need their next attempt now.
        if (failure) continue;
        this.#troubles.set(endpoint.url, result.message);
        // Nodes cannot replay every response, such as a large taken value. An open attempt may still bring it.
        await Promise.allSettled(this.#open.values());
        if (!this.#pending().length) return undefined;
      }
      if (!request.result) request.judge(attempt, result);
      if (!request.result && result instanceof KvorumError && (!failure || REFUSED_ID.includes(failure.code))) failure = result;
    }
    if (failure) {
      this.#troubles.set(endpoint.url, failure.message);
      if (failure instanceof UnavailableError && isProblem(failure.problem)) this.#refusal = failure.problem;
    } else if (!this.#pending().length) {
      for (const other of this.#blamed) if (other !== endpoint) other.avoid();
      this.#end.abort(this);
    }
    return failure;
  }

  /**
   * A write needs the cluster's time, and would have an unknown outcome at a frozen node.
   * @param {Exchange} attempt
   */
  async #probeFirst(attempt) {
    const { endpoint } = attempt;
    const lacksTime = !this.#transport.ids.knowsTime && (endpoint.saysSick || now() - endpoint.heardAt > 5000);
    if (!endpoint.silent && !(lacksTime && this.#writes().length)) return;
    await attempt.probe();
    const hasBetter = this.#untried.some((other) => other.rank() < endpoint.rank());
    if (endpoint.saysSick && hasBetter) throw new Broken('the node is unhealthy');
  }

  /** @param {Exchange} attempt @param {Request[]} requests @returns {Promise<(Json | KvorumError)[]>} */
  async #send(attempt, requests) {
    const [{ endpoint }, { what }, sentAt] = [attempt, requests[0], now()];
    // A node chooses the timestamp only when it has the whole value, so the window covers the upload.
    const window = endpoint.patience() + 2 * requests.length + this.#uploadTime(FAST_LINE);
    if (typeof what === 'string') await attempt.open(what, this.#headers);
    else await attempt.open('/kv', { ...this.#headers, ...BATCH_HEADERS }, requests.map((each) => each.line(attempt, window)).join(''));
    if (this.#size >= LARGE_BYTES) this.#transport.lastUpload = now() - sentAt;
    const lines = await attempt.readAll(attempt.status === 200 ? requests.length : 1);
    if (this.#size && this.#size < LARGE_BYTES) endpoint.served(now() - sentAt);
    try {
      const problem = attempt.status !== 200 && parse(lines[0]);
      const results = requests.map((request, index) => request.read(problem || parse(lines[index])));
      this.answered ||= attempt.status === 200;
      if (attempt.status === 200 || isProblem(problem)) return results;
    } catch {
      // No node wrote the body, or it was cut off.
    }
    return requests.map((request) => proxyFailure(attempt.status, Boolean(request.write)));
  }
}
