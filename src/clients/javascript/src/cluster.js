import { randomHex } from './bytes.js';
import { createEndpoints } from './endpoints.js';
import { closedError, isProblem, UnavailableError, UnknownOutcomeError } from './errors.js';
import { Probes } from './probes.js';
import { RetryBudget } from './retries.js';
import { onAbort, startTimer } from './time.js';
import { Token } from './token.js';
import { WriteIds } from './writes.js';

/** A running lookup keeps Node alive, so a short program should end before the first prefetch. */
const PREFETCH_DELAY = 30_000;
const PREFETCH_INTERVAL = 1000;
const HOOK_ADVICE =
  "Requests go through the application's global fetch or its dispatcher, which may be a proxy. " +
  'To bypass it, create the client with { direct: true }';

/**
 * What the calls, watches and locks of one client know about the cluster, and how they reach it.
 */
export class Cluster {
  #lifetime = new AbortController();
  #requestIdPrefix = '';
  #requestCount = 0;
  #hasScheduledPrefetch = false;
  /** Aborts when the client has closed. */
  signal = this.#lifetime.signal;
  writeIds = new WriteIds();
  retryBudget = new RetryBudget();
  /** @type {Probes} */
  probes = new Probes(this);
  /** How long the last large request waited for its response to begin. */
  lastUploadTime = 0;
  /** True until a batch's response arrives damaged, as behind a proxy that passes only text. */
  acceptsDetached = true;
  /** How many attempts are still open although their callers have given up. */
  abandonedAttempts = 0;
  /**
   * The inserts that may be waiting at a node.
   * @type {Set<import('./call.js').Call>}
   */
  queuedCalls = new Set();

  /**
   * @param {string[]} urls
   * @param {ReturnType<typeof import('./settings.js').resolveSettings>} settings
   * @param {import('./transport.js').Transport} transport
   */
  constructor(urls, settings, transport) {
    this.endpoints = createEndpoints(urls);
    this.settings = settings;
    this.token = new Token(settings.token);
    this.transport = transport;
  }

  /** Whether requests follow a replaced global fetch, which may happen at any time. */
  get usesHook() {
    return this.endpoints.some(({ url }) => this.transport.usesHook?.(url));
  }

  /** Only the transport of node:http has hooks to look for. All others use fetch throughout. */
  get usesFetch() {
    return !this.transport.usesHook || this.usesHook;
  }

  /** Whether a request can be sent twice without the client's knowledge. A hook may retry. */
  get mayResend() {
    return this.transport.mayResend || this.usesHook;
  }

  /** Has each endpoint's name looked up once, so that a failover waits for no name server. */
  prefetchNames() {
    if (this.#hasScheduledPrefetch) return;
    this.#hasScheduledPrefetch = true;
    if (this.transport.prefetch && this.endpoints.length > 1)
      this.#schedulePrefetch(PREFETCH_DELAY);
  }

  /** @param {number} delay */
  #schedulePrefetch(delay) {
    this.schedule(delay, () => {
      if (!this.endpoints.every(({ url }) => this.transport.prefetch?.(url)))
        this.#schedulePrefetch(PREFETCH_INTERVAL);
    });
  }

  nextRequestId() {
    this.#requestIdPrefix ||= randomHex();
    this.#requestCount++;
    return this.#requestIdPrefix + this.#requestCount.toString(16);
  }

  /**
   * Starts a timer that neither keeps the process alive nor outlives the client.
   * @param {number} delay
   * @param {() => void} callback
   */
  schedule(delay, callback) {
    const fire = () => {
      removeListener();
      callback();
    };
    const cancelTimer = startTimer(delay, fire, { ref: false });
    const removeListener = onAbort(this.signal, cancelTimer);
  }

  /**
   * Adds advice to a failure that a hook in fetch may have caused.
   * @param {import('./errors.js').KvorumError} error
   */
  explain(error) {
    const Outage = [UnavailableError, UnknownOutcomeError].find((type) => error instanceof type);
    if (!Outage || isProblem(error.problem) || error.code === 'aborted') return error;
    if (!this.usesHook) return error;
    const options = error.cause ? { cause: error.cause } : undefined;
    return new Outage(`${error.message}. ${HOOK_ADVICE}`, error.problem, options);
  }

  async close() {
    this.#lifetime.abort(closedError());
    await this.transport.close?.();
  }
}
