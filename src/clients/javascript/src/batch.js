import { Attempt } from './attempt.js';
import { healthiest } from './endpoints.js';
import { UnavailableError, wasNotStarted } from './errors.js';
import { RetryPolicy } from './retries.js';
import { now, onAbort, startTimer } from './time.js';
import { isUnrepeatable } from './writes.js';

/** @import { Call, Result } from './call.js' */
/** @import { Endpoint } from './endpoints.js' */
/** @import { KvorumError } from './errors.js' */

const MAX_OPEN_ATTEMPTS = 3;
const MIN_ATTEMPT_TIME = 500;
/** How often a silent attempt is looked at, and the least time between two probes for it. */
const REVIEW_INTERVAL = 50;
const PROBE_INTERVAL = 250;

/** The retry loop of calls that share a request. Each attempt carries the calls that are left. */
export class Batch {
  servedAt = -Infinity;
  #cluster;
  #listener;
  #pending;
  #policy;
  #requestId;
  #startedAt = now();
  /** @type {Set<Attempt>} */
  #open = new Set();
  /**
   * The last failure at each endpoint that was tried.
   * @type {Map<Endpoint, string>}
   */
  #failures = new Map();
  #hasRefreshedToken = false;
  /** Whether the last call to leave had timed out, failed or was aborted. */
  #isAbandoned = false;
  /** Ends the wait of a queued insert. */
  #stopSignal;
  #wake = () => {};

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {Call[]} calls only reads, only writes, a pipeline, or one page
   * @param {{ onServed(): void, onOverloaded?(): void, releaseConnection(): void }} listener
   */
  constructor(cluster, calls, listener) {
    this.#cluster = cluster;
    this.#listener = listener;
    this.#pending = new Set(calls);
    this.#stopSignal = calls[0]?.queue?.signal;
    this.#policy = new RetryPolicy(cluster.endpoints, cluster.retryBudget);
    this.#requestId = cluster.nextRequestId();
    for (const call of calls) call.moveTo(this);
  }

  /** The number of calls without a result. */
  get size() {
    return this.#pending.size;
  }

  /** Ends every call, and never rejects. */
  async run() {
    const removeListener = onAbort(this.#stopSignal, () => this.#wake());
    try {
      await this.#attemptUntilDone();
    } catch (error) {
      this.#failAll(error);
    }
    removeListener();
    for (const call of this.#pending) call.giveUp();
    for (const attempt of this.#open) {
      if (this.#isAbandoned) void attempt.abandon();
      else attempt.close();
    }
    this.#listener.releaseConnection();
  }

  /** @param {Call} call */
  remove(call) {
    this.#pending.delete(call);
    this.#isAbandoned = !call.wasServed;
    if (call.wasServed) this.#recordServed();
    if (this.size === 0) this.#wake();
  }

  describeFailure() {
    if (this.#failures.size === 0) return undefined;
    const failures = Array.from(this.#failures, ([{ url }, message]) => `${url}: ${message}`);
    const message = `No node could handle the request. ${failures.join('; ')}`;
    return new UnavailableError(message, { requestId: this.#requestId });
  }

  async #attemptUntilDone() {
    this.#cluster.prefetchNames();
    this.#cluster.retryBudget.deposit();
    await this.#awaitToken();
    this.#dropLateCalls(MIN_ATTEMPT_TIME);
    /** @type {Endpoint | undefined} */
    let endpoint = healthiest(this.#cluster.endpoints);
    while (endpoint) {
      const openWindow = Math.max(0, ...this.#writes().map((write) => write.remainingWindow()));
      if (openWindow > 0) await this.#waitFor({ timeout: openWindow });
      if (this.size === 0) return;
      const isFirst = this.#failures.size === 0;
      const attempt = this.#startAttempt(endpoint);
      // Only now, because a probe could take the last open connection from the attempt. A retry
      // needs none, and a mock with a list of responses expects none.
      if (isFirst) this.#cluster.probes.probeUnhealthy();
      endpoint = await this.#supervise(attempt);
    }
  }

  /** @param {Endpoint} endpoint */
  #startAttempt(endpoint) {
    const [oldest] = this.#open;
    if (this.#open.size === MAX_OPEN_ATTEMPTS) this.#close(oldest);
    const attempt = new Attempt(this.#cluster, {
      endpoint,
      alternatives: this.#policy.recordAttempt(endpoint),
      calls: this.#pending,
      headers: { 'X-Request-Id': this.#requestId, ...this.#cluster.token.headers() },
      onResult: (call, result) => this.#receive(attempt, call, result),
    });
    this.#open.add(attempt);
    if (!this.#failures.has(endpoint)) this.#failures.set(endpoint, 'no response in time');
    attempt.run().then(
      () => this.#close(attempt),
      (error) => this.#failAll(error),
    );
    return attempt;
  }

  /** @param {Attempt} attempt */
  #close(attempt) {
    attempt.close();
    this.#open.delete(attempt);
    this.#wake();
  }

  /**
   * @param {Attempt} attempt
   * @param {Call} call
   * @param {Result} result
   */
  #receive(attempt, call, result) {
    const { error } = result;
    if (error) this.#failures.set(attempt.endpoint, error.message);
    if (wasNotStarted(error)) this.#listener.onOverloaded?.();
    // Nodes cannot replay every response, such as a large taken value. Another attempt may bring
    // it.
    if (isUnrepeatable(error) && this.#open.size > 1) return;
    if (attempt.isUnauthenticated || attempt.isTooLarge) {
      // The whole request was refused, which a fresh token or a smaller request may mend.
      call.write?.recordNotApplied(attempt);
      return;
    }
    if (attempt.hasPendingWrite && !call.write) return;
    call.receive(attempt, result);
    if (!call.isDone && call.write) attempt.hasPendingWrite = true;
  }

  /**
   * Waits until the attempt has ended or needs a hedge. Returns the next attempt's endpoint, if
   * any.
   * @param {Attempt} attempt
   */
  async #supervise(attempt) {
    const hasEnded = () => !this.#open.has(attempt);
    const isStopped = () => attempt.holdTime > 0 && Boolean(this.#stopSignal?.aborted);
    while (true) {
      await this.#waitFor({ condition: () => hasEnded() || isStopped(), timeout: REVIEW_INTERVAL });
      if (this.size === 0) return undefined;
      if (hasEnded()) return this.#recover(attempt);
      if (isStopped()) {
        // The repeat finds out whether the insert was applied before it hung up.
        this.#close(attempt);
        return this.#writes().every((write) => write.canRepeat) ? attempt.endpoint : undefined;
      }
      const target = this.#hedge(attempt);
      if (target) return target;
    }
  }

  /** @param {Attempt} attempt */
  #hedge(attempt) {
    const { endpoint } = attempt;
    if (attempt.idleTime() < endpoint.latencyLimit / 2) return undefined;
    this.#cluster.probes.reviewSilence(endpoint, PROBE_INTERVAL);
    if (this.#writes().some((write) => !write.canRepeat)) {
      if (attempt.isOverdue()) attempt.recordFailure();
      // These writes can only wait, but must not keep other calls from the healthy nodes.
      if (endpoint.isUnresponsive) this.#listener.releaseConnection();
      return undefined;
    }
    // A hedge supersedes a plain write's attempt, so it needs the time to take much longer.
    const hasTime =
      attempt.holdTime > 0 ||
      [...this.#pending].some(({ deadline }) => deadline.remaining() >= deadline.timeout / 2);
    const target = this.#policy.hedge(attempt, { hasTime });
    if (target) attempt.recordFailure();
    if (target && (!attempt.isSent || attempt.holdTime > 0)) this.#close(attempt);
    return target;
  }

  /**
   * Handles an attempt that has left calls pending. Returns the next attempt's endpoint, if any.
   * @param {Attempt} attempt
   */
  async #recover(attempt) {
    const errors = [...this.#pending].flatMap((call) => attempt.errors.get(call) ?? []);
    if (attempt.isUnauthenticated && (await this.#refreshToken(attempt))) return attempt.endpoint;
    // A read whose result was discarded is pending without an error.
    const cannotRepeat = errors.length > 0 && errors.every(isUnrepeatable);
    const isFinal = attempt.isUnauthenticated || attempt.isTooLarge || cannotRepeat;
    if (!isFinal) return this.#retry(attempt, errors);

    await this.#waitFor({ condition: () => this.#open.size === 0 });
    if (attempt.isTooLarge && attempt.errors.size > 1) await this.#sendInHalves();
    for (const [call, error] of attempt.errors) call.finish({ error });
    return undefined;
  }

  /**
   * @param {Attempt} attempt
   * @param {KvorumError[]} errors
   */
  async #retry(attempt, errors) {
    // A name that has moved fails at its old address until the lookup ends.
    const mayHaveMoved =
      !attempt.isSent &&
      this.#cluster.transport.mayHaveMoved?.(attempt.endpoint.url, this.#startedAt);
    const isUndecided =
      mayHaveMoved || this.#open.size > 0 || this.#writes().some((write) => write.isInDoubt);
    // An overloaded node takes long even to refuse.
    if (errors.some(wasNotStarted)) this.#dropLateCalls(Infinity);
    const plan = this.#policy.retry(attempt, { errors, isUndecided });
    if (plan?.delay) {
      await this.#waitFor({ timeout: plan.delay });
      if (this.#open.size === 0) this.#dropLateCalls(attempt.endpoint.latencyLimit);
    }
    return plan?.choose();
  }

  /**
   * Returns whether there is another token to try. The rejected one may have expired just before
   * its refresh.
   * @param {Attempt} attempt
   */
  async #refreshToken(attempt) {
    if (this.#hasRefreshedToken) return false;
    this.#hasRefreshedToken = true;
    await this.#awaitToken();
    return this.#cluster.token.headers().Authorization !== attempt.authorization;
  }

  async #awaitToken() {
    const refresh = this.#cluster.token.prepare(this.#cluster.signal);
    if (!refresh) return;
    let hasSettled = false;
    void Promise.allSettled([refresh]).then(() => {
      hasSettled = true;
      this.#wake();
    });
    await this.#waitFor({ condition: () => hasSettled });
  }

  async #sendInHalves() {
    const half = Math.ceil(this.size / 2);
    const listener = { onServed: () => this.#recordServed(), releaseConnection() {} };
    while (this.size > 0) {
      const calls = [...this.#pending].slice(0, half);
      for (const call of calls) this.#pending.delete(call);
      await new Batch(this.#cluster, calls, listener).run();
    }
  }

  /**
   * An attempt that the deadline cuts off would turn a definite failure into an unknown outcome.
   * @param {number} needed the time that an attempt should have
   */
  #dropLateCalls(needed) {
    for (const call of this.#pending) {
      const isLate = call.deadline.remaining() < Math.min(needed, call.deadline.timeout / 4);
      if (isLate && !call.write?.isInDoubt) call.giveUp();
    }
  }

  /**
   * Waits until the condition holds, the timeout has passed, or no call is left.
   * @param {{ condition?: () => boolean, timeout?: number }} until
   * @returns {Promise<void>}
   */
  #waitFor({ condition, timeout = Infinity }) {
    const ref = this.#keepsProcessAlive();
    if (!ref) for (const attempt of this.#open) attempt.unref();
    return new Promise((resolve) => {
      const cancelTimer = startTimer(timeout, resolve, { ref });
      this.#wake = () => {
        if (this.size > 0 && !condition?.()) return;
        cancelTimer();
        resolve();
      };
      this.#wake();
    });
  }

  #keepsProcessAlive() {
    for (const call of this.#pending) if (call.ref) return true;
    return this.size === 0;
  }

  #writes() {
    return [...this.#pending].map((call) => call.write).filter((write) => write !== undefined);
  }

  #recordServed() {
    this.servedAt = now();
    this.#listener.onServed();
  }

  /** @param {any} error */
  #failAll(error) {
    for (const call of this.#pending) call.finish({ error });
  }
}
