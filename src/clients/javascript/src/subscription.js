import { checkFlag, checkType } from './arguments.js';
import { crc32Hex } from './bytes.js';
import { DEFAULT_TIMEOUT } from './deadline.js';
import { healthiest, WatchHealth } from './endpoints.js';
import {
  closedError,
  ConnectionError,
  isProblem,
  KvorumError,
  nodeError,
  proxyError,
  UnavailableError,
} from './errors.js';
import { Exchange } from './exchange.js';
import { parseDocument } from './responses.js';
import { backoff, now, onAbort, sleep, startTimer, wait } from './time.js';
import { EventParser, toWatchEvent } from './watch.js';

/** @import { WatchEvent, WatchOptions } from './watch.js' */

/** A node says at least every 5 seconds whether the watch is current. */
export const HEARTBEAT_TIMEOUT = 15_000;
/** A node that is stale for half a minute without progress is left. */
const MAX_CONSECUTIVE_STALE = 6;
const REVIEW_INTERVAL = 100;
const PROBE_INTERVAL = 500;
const RECONNECT_BACKOFF = { initial: 100, max: 2000 };
const DENIAL_CODES = ['unauthenticated', 'forbidden', 'too_many_failed_logins'];

/** Reads a watch's events as fast as they are asked for, and resumes at another node if needed. */
export class Subscription {
  #cluster;
  #prefix;
  #request;
  #lastEventId;
  #clientTimeout;
  #lifetime = new AbortController();
  #events = this.#readFromAnyNode();
  /** @type {KvorumError} */
  #lastProblem;
  #rounds = 0;
  #consecutiveStale = 0;
  #hasRefreshedToken = false;
  /** @type {(() => void) | undefined} */
  #restartTimeout;
  /** @type {string | undefined} */
  #authorization;
  /** Aborts when the watch has ended. The reason is null if it or its client was closed. */
  signal = this.#lifetime.signal;
  /** Whether the watch goes on reconnecting when its token is refused or lacks the right. */
  outlastsDenial = false;
  /**
   * Why the watch was denied, until a node accepts it again.
   * @type {KvorumError | undefined}
   */
  denial;

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {string} prefix
   * @param {WatchOptions} options
   */
  constructor(cluster, prefix, options) {
    const { exact, state, allEvents, since, signal } = options;
    checkType('A prefix', prefix, 'string');
    for (const [name, flag] of Object.entries({ exact, state, allEvents })) checkFlag(name, flag);
    if (exact && !prefix) throw new TypeError('An exact watch needs a key');
    if (since !== undefined && !/^[!-~]+$/.test(since))
      throw new TypeError('since must be the id of an event');
    this.options = options;
    this.#cluster = cluster;
    this.#lastProblem = cluster.explain(new UnavailableError('No node began the watch in time'));
    this.#prefix = prefix;
    this.#request = toRequest(prefix, options);
    this.#lastEventId = since;
    this.#clientTimeout = cluster.settings.timeout ?? DEFAULT_TIMEOUT;

    const removeCloseListener = onAbort(cluster.signal, () => this.stop());
    const removeAbortListener = onAbort(signal, () => this.stop(signal?.reason));
    onAbort(this.signal, () => {
      removeCloseListener();
      removeAbortListener();
    });
  }

  /** @param {unknown} [error] */
  stop(error = null) {
    this.#lifetime.abort(error);
  }

  /** Returns the next event, or undefined once the watch was closed. */
  async next() {
    try {
      const { value } = await this.#events.next();
      this.signal.throwIfAborted();
      return value ?? undefined;
    } catch (error) {
      this.stop(error);
      if (this.signal.reason) throw this.signal.reason;
      return undefined;
    }
  }

  /** Returns the next event that is not stale. The watch fails if the nodes stall before that. */
  async nextWithinTimeout() {
    const timeout = this.options.timeout ?? this.#clientTimeout;
    const start = () => startTimer(timeout, () => this.stop(this.#lastProblem));
    let cancelTimer = start();
    this.#restartTimeout = () => {
      cancelTimer();
      cancelTimer = start();
    };
    try {
      while (true) {
        const event = await this.next();
        if (!event) throw closedError();
        if (event.type !== 'stale') return event;
      }
    } finally {
      cancelTimer();
      this.#restartTimeout = undefined;
    }
  }

  /** @returns {AsyncGenerator<WatchEvent, void>} */
  async *#readFromAnyNode() {
    while (true) {
      let untried = this.#cluster.endpoints;
      while (untried.length > 0) {
        const endpoint = healthiest(untried);
        untried = untried.filter((other) => other !== endpoint);
        try {
          yield* this.#readFrom(endpoint);
        } catch (error) {
          this.signal.throwIfAborted();
          const problem = this.#cluster.explain(toProblem(error, endpoint.url));
          if (!this.#shouldRetry(problem)) throw problem;
          // After a stale event, the node has already said why it disconnects.
          if (this.#consecutiveStale === 0) yield this.#record({ type: 'stale', problem });
        }
      }
      await sleep(backoff(this.#rounds++, RECONNECT_BACKOFF), { signal: this.signal });
    }
  }

  /** @param {KvorumError} problem */
  #shouldRetry(problem) {
    if (problem.code === 'unauthenticated' && !this.#hasRefreshedToken) {
      // A watch outlives its token, so only the rejection of a fresh one is final.
      this.#cluster.token.invalidate(this.#authorization);
      this.#hasRefreshedToken = true;
      return true;
    }
    if (this.outlastsDenial && DENIAL_CODES.includes(problem.code)) {
      this.denial = problem;
      return true;
    }
    return problem instanceof UnavailableError || problem.code === 'too_many_failed_logins';
  }

  /** @param {import('./endpoints.js').Endpoint} endpoint */
  async *#readFrom(endpoint) {
    const exchange = new Exchange(this.#cluster, endpoint, this.signal);
    const parser = new EventParser(this.#cluster.settings.maxAnswerBytes);
    this.#consecutiveStale = 0;
    const health = new WatchHealth(endpoint);
    try {
      await this.#supervise(exchange, health, this.#connect(exchange));
      while (this.#consecutiveStale < MAX_CONSECUTIVE_STALE) {
        const chunk = await this.#supervise(exchange, health, exchange.read());
        if (chunk === undefined) throw new ConnectionError('the node ended the stream');
        for (const parsed of parser.add(chunk)) {
          if (parsed.name === 'synced') health.recordSync();
          if (parsed.name === 'loading') {
            this.#consecutiveStale = 0;
            this.#restartTimeout?.();
          }
          const event = toWatchEvent(parsed);
          if (event && this.#isWanted(event)) yield this.#record(event);
        }
      }
    } finally {
      exchange.close();
    }
  }

  /** @param {Exchange} exchange */
  async #connect(exchange) {
    const { token } = this.#cluster;
    await token.prepare(this.signal);
    let { path } = this.#request;
    const headers = { ...this.#request.headers, ...token.headers() };
    if (this.#lastEventId) headers['Last-Event-ID'] = this.#lastEventId;
    else if (this.options.state) path += '&state=true';
    this.#authorization = headers.Authorization;

    await exchange.send(path, { method: 'GET', headers });
    if (exchange.status === 200 && exchange.contentType.startsWith('text/event-stream')) return;
    const document = parseDocument(await exchange.text());
    throw document && isProblem(document) ? nodeError(document) : proxyError(exchange.status);
  }

  /**
   * Waits for the node, unless it turns unhealthy.
   * @template T
   * @param {Exchange} exchange
   * @param {WatchHealth} health
   * @param {Promise<T>} step
   */
  async #supervise(exchange, health, step) {
    const { probes } = this.#cluster;
    const deadline = now() + (exchange.status ? HEARTBEAT_TIMEOUT : this.#clientTimeout);
    while (true) {
      if (await wait(step, REVIEW_INTERVAL, { signal: this.signal })) return step;
      probes.reviewSilence(exchange.endpoint, PROBE_INTERVAL);
      probes.probeUnhealthy();
      if (health.shouldLeave({ isOpen: exchange.status !== 0 }))
        throw new ConnectionError('the node is unhealthy');
      if (now() > deadline)
        throw new ConnectionError(
          'no heartbeat. Check that the node is running, and that no proxy buffers the stream',
        );
    }
  }

  /** @param {WatchEvent} event */
  #isWanted({ key }) {
    return !this.options.exact || key === undefined || key === this.#prefix;
  }

  /** @param {WatchEvent} event */
  #record(event) {
    const { type, id, problem } = event;
    this.#consecutiveStale = problem ? this.#consecutiveStale + 1 : 0;
    // A node's refusal says more than a failure to reach another node.
    if (problem && (problem.status || !this.#lastProblem.status)) this.#lastProblem = problem;
    if (!problem) this.denial = undefined;
    if (type === 'synced') {
      this.#rounds = 0;
      this.#hasRefreshedToken = false;
    }
    this.#lastEventId = id ?? this.#lastEventId;
    return event;
  }
}

/**
 * @param {string} prefix
 * @param {WatchOptions} options
 * @returns {{ path: string, headers: Record<string, string> }}
 */
function toRequest(prefix, { exact, values }) {
  const encoded = encodeURIComponent(prefix);
  const query = `watch=true&values=${values ?? true}`;
  // A node would send its refusals as events to a client that asks for an event stream by name.
  const headers = { Accept: '*/*' };
  // URL parsers resolve these two keys however they are escaped, so they are watched as prefixes.
  if (!exact || prefix === '.' || prefix === '..')
    return { path: `/kv?prefix=${encoded}&${query}`, headers };
  return {
    path: `/kv/${encoded}?${query}`,
    headers: { ...headers, 'X-Kvorum-Key-Checksum': crc32Hex(prefix) },
  };
}

/**
 * @param {unknown} error
 * @param {string} url
 */
function toProblem(error, url) {
  if (error instanceof KvorumError) return error;
  const reason = error instanceof ConnectionError ? error.message : 'the response is malformed';
  return new UnavailableError(`The watch on ${url} failed: ${reason}`);
}
