// Operations always travel as a batch, even alone. No URL library or proxy rewrites a key in a
// body, proxies do not repeat a POST, and a browser needs only one preflight.

import {
  ConnectionError,
  isProblem,
  nodeError,
  proxyError,
  RejectedError,
  tooLargeError,
  UnavailableError,
  UnknownOutcomeError,
} from './errors.js';
import { Exchange } from './exchange.js';
import { DETACHED_TYPE, documentOf, LineSplitter, parseDocument, toResult } from './responses.js';
import { Deferred, now, wait } from './time.js';
import { REFUSED_ID_CODES } from './writes.js';

/** @import { Call, Result } from './call.js' */
/** @import { Endpoint } from './endpoints.js' */
/** @import { KvorumError } from './errors.js' */

/**
 * @typedef {object} AttemptOptions
 * @property {Endpoint} endpoint
 * @property {Endpoint[]} alternatives the endpoints that could be tried instead
 * @property {Set<Call>} calls the batch's pending calls
 * @property {Record<string, string>} headers
 * @property {(call: Call, result: Result) => void} onResult
 */

const BATCH_HEADERS = {
  'Content-Type': 'application/x-ndjson',
  Accept: 'application/x-ndjson',
  'X-Kvorum-Buffer': 'true',
};
const ACCEPT_DETACHED = `${BATCH_HEADERS.Accept}, ${DETACHED_TYPE}`;
const CHANGED_VALUE =
  'A proxy has changed a value in the response, probably by re-encoding it as text. ' +
  'Repeat the call, which then asks for values in JSON';
/** The duration of a larger request says more about the network than about the node. */
const LARGE_REQUEST_BYTES = 4096;
// A window assumes a fast network, because a failover has to wait for it to close. A hedge assumes
// a slow one, because it would make both uploads late.
const FAST_BYTES_PER_MILLI = 2000;
const SLOW_BYTES_PER_MILLI = 64;
const WINDOW_PER_ITEM = 2;
/** An attempt is overdue after this many times its endpoint's latency limit. */
const OVERDUE_FACTOR = 2.5;
const TIME_PROBE_INTERVAL = 5000;
const MAX_ABANDONED_ATTEMPTS = 256;
const MAX_ABANDONED_BYTES = 64 * 1024;

/**
 * One attempt of a batch at one endpoint. It reports a result for each call, unless it is closed.
 */
export class Attempt {
  /** @type {Map<Call, KvorumError>} */
  errors = new Map();
  /** Whether a node has rejected the request's token. */
  isUnauthenticated = false;
  /** Whether a node or proxy has rejected the request's size. */
  isTooLarge = false;
  /** Whether a result has left a write pending. Reads behind it may then have missed it. */
  hasPendingWrite = false;
  slowUploadTime = 0;
  #cluster;
  #options;
  #exchange;
  #path;
  #ended = new Deferred();
  /** False for a large upload, a queued insert, and for a write without an id, which could undo a later one. */
  #mayOutliveCalls = true;
  #hasWrites = false;
  #hasFailed = false;
  #wasUnresponsive;
  /** @type {'live' | 'batch' | undefined} */
  #pendingProbe;
  /**
   * The calls of each item without a result, by the item's number.
   * @type {Map<number, Call[]>}
   */
  #unanswered = new Map();

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {AttemptOptions} options
   */
  constructor(cluster, options) {
    const [first] = options.calls;
    this.#cluster = cluster;
    this.#options = options;
    this.#exchange = new Exchange(cluster, options.endpoint);
    this.#path = first.path;
    this.endpoint = options.endpoint;
    this.#wasUnresponsive = options.endpoint.isUnresponsive;
    this.authorization = options.headers.Authorization;
    this.isPage = Boolean(first.path);
    /** How long a node may hold a queued insert. It answers a repeat at once. */
    this.holdTime = first.queue && !first.write?.isInDoubt ? first.queue.holdTime() : 0;
  }

  get isSent() {
    return this.#exchange.isSent;
  }

  /** An endpoint that hangs up twice in a row is as far out of reach as one that refuses. */
  get hasReachedNode() {
    return this.isSent && !(this.#wasUnresponsive && this.endpoint.isUnresponsive);
  }

  /** @param {number} hedges how many the batch has made, each of which doubles the limit */
  isOverdue(hedges = 0) {
    const limit = OVERDUE_FACTOR * this.endpoint.latencyLimit * 2 ** hedges;
    return this.idleTime() >= limit + this.slowUploadTime + (this.isSent ? this.holdTime : 0);
  }

  idleTime() {
    return now() - this.#exchange.activeAt;
  }

  close() {
    this.#exchange.close();
  }

  unref() {
    this.#exchange.unref();
  }

  /**
   * Counts against the endpoint, once.
   * @param {number} [givenUpAfter]
   */
  recordFailure(givenUpAfter) {
    this.#switchProbe();
    if (!this.#hasFailed) this.endpoint.recordFailure(givenUpAfter);
    this.#hasFailed = true;
  }

  /** Ends an attempt whose callers have given up. Most stay open, to save their connections. */
  async abandon() {
    const cluster = this.#cluster;
    const exchange = this.#exchange;
    // The silence of a node that holds a queued insert is no failure.
    if (!(this.holdTime > 0 && this.isSent)) this.recordFailure(this.idleTime());
    const hasRoom = cluster.abandonedAttempts < MAX_ABANDONED_ATTEMPTS;
    if (!hasRoom || !this.#mayOutliveCalls || cluster.signal.aborted || !exchange.unref()) {
      this.close();
    } else if (this.#hasWrites && exchange.isBuffered) {
      // The write would arrive after later ones. A probe opens the next call's connection instead.
      this.close();
      const probe = new Exchange(cluster, this.endpoint);
      const ended = Promise.allSettled([probe.probe()]);
      probe.unref();
      await this.#drain(probe, ended);
    } else if (!exchange.isBuffered && this.endpoint.tryReconnect()) {
      this.close();
    } else {
      await this.#drain(exchange, this.#ended.promise);
    }
  }

  /**
   * Closes the exchange once it has ended or is overdue.
   * @param {Exchange} exchange
   * @param {Promise<unknown>} ended
   */
  async #drain(exchange, ended) {
    this.#cluster.abandonedAttempts++;
    const timeout = OVERDUE_FACTOR * this.endpoint.latencyLimit - (now() - exchange.activeAt);
    await wait(ended, timeout, { ref: false });
    this.#cluster.abandonedAttempts--;
    exchange.close();
  }

  async run() {
    try {
      if (this.#needsProbe()) await this.#probe();
      if (this.#exchange.isClosed || this.#options.calls.size === 0) return;
      if (this.#path) await this.#getPage(this.#path);
      else await this.#postItems();
    } catch (error) {
      if (!(error instanceof ConnectionError || error instanceof RejectedError)) throw error;
      if (!this.#exchange.isClosed) this.#failWithoutResponse(error);
    } finally {
      this.#ended.resolve();
    }
  }

  /** A write needs the cluster's time, and would have an unknown outcome at a frozen node. */
  #needsProbe() {
    const { isUnresponsive, isSick, heardAt } = this.endpoint;
    if (this.#cluster.writeIds.knowsTime && !isUnresponsive) return false;
    if (![...this.#options.calls].some((call) => call.write)) return false;
    return isUnresponsive || isSick || now() - heardAt > TIME_PROBE_INTERVAL;
  }

  /** A proxy may drop /health/live, and a mock may throw at an empty batch. So either will do. */
  async #probe() {
    try {
      await this.#sendProbe();
    } catch (error) {
      if (this.#exchange.isClosed || this.#exchange.isUnreachable) throw error;
      this.#switchProbe();
      await this.#sendProbe();
    }
    const { endpoint } = this;
    if (endpoint.isSick && this.#options.alternatives.some((other) => other.isBetterThan(endpoint)))
      throw new ConnectionError('the node is unhealthy');
  }

  async #sendProbe() {
    const { probesByBatch } = this.endpoint;
    this.#pendingProbe = probesByBatch ? 'batch' : 'live';
    await this.#exchange.probe(
      probesByBatch ? { ...BATCH_HEADERS, ...this.#options.headers } : undefined,
    );
    this.#pendingProbe = undefined;
  }

  /** After a probe without a response, the next one is of the other kind. */
  #switchProbe() {
    if (this.#pendingProbe && !this.#exchange.isUnreachable)
      this.endpoint.probesByBatch = this.#pendingProbe === 'live';
    this.#pendingProbe = undefined;
  }

  /** @param {string} path */
  async #getPage(path) {
    const [[call]] = this.#assignItems();
    await this.#exchange.send(path, { method: 'GET', headers: this.#options.headers });
    const document = parseDocument(await this.#exchange.text());
    if (this.#exchange.status === 200 && Array.isArray(document?.keys))
      this.#report(call, { document: { ...document, isPartial: this.#exchange.isPartial } });
    else this.#failWithResponse(document);
  }

  async #postItems() {
    const calls = this.#assignItems().map(([call]) => call);
    const bytes = calls.reduce((sum, call) => sum + call.bytes, 0);
    const timeout = Math.min(...calls.map((call) => call.deadline.timeout));
    this.slowUploadTime = this.#uploadTime({ bytes, timeout, rate: SLOW_BYTES_PER_MILLI });
    // A node chooses the timestamp only when it has the whole value, so the window covers the
    // upload.
    const uploadTime = this.#uploadTime({ bytes, timeout, rate: FAST_BYTES_PER_MILLI });
    const window = this.endpoint.latencyLimit + WINDOW_PER_ITEM * calls.length + uploadTime;
    const body = calls.map((call) => this.#toLine(call, window)).join('');
    this.#hasWrites = calls.some(({ write }) => write);
    this.#mayOutliveCalls =
      !this.holdTime &&
      bytes <= MAX_ABANDONED_BYTES &&
      calls.every(({ write }) => !write || write.canRepeat);
    /** @type {Record<string, string>} */
    const headers = { ...BATCH_HEADERS, ...this.#options.headers, ...calls[0].queue?.headers() };
    if (calls.length > 1) headers['X-Kvorum-Order'] = 'any';
    // A wrapper of fetch may rebuild the response from its text, which would change raw bytes.
    if (this.#cluster.acceptsDetached && !this.#cluster.usesFetch) headers.Accept = ACCEPT_DETACHED;

    const sentAt = now();
    await this.#exchange.send('/kv', { method: 'POST', headers, body });
    if (!this.holdTime) {
      if (bytes < LARGE_REQUEST_BYTES) this.endpoint.recordLatency(now() - sentAt);
      else this.#cluster.lastUploadTime = now() - sentAt;
    }

    if (this.#exchange.status !== 200) {
      this.#failWithResponse(parseDocument(await this.#exchange.text()));
      return;
    }
    if (calls.length > 1 || this.#exchange.contentType.startsWith(DETACHED_TYPE)) {
      await this.#receiveLines(calls.length);
    } else {
      const text = await this.#exchange.text();
      this.#receiveLine({ text, document: parseDocument(text) }, 1);
    }
    if (this.#unanswered.size > 0) this.#cluster.acceptsDetached = false;
    this.#failWithResponse(undefined);
  }

  /**
   * Identical reads with no write between them share an item, because a node runs the items of one
   * key in sequence.
   */
  #assignItems() {
    /** @type {Map<unknown, Call[]>} */
    const reads = new Map();
    for (const call of this.#options.calls) {
      if (call.write && reads.size > 0) reads.clear();
      const identical = call.write ? undefined : reads.get(call.operation?.line);
      if (identical) {
        identical.push(call);
      } else {
        const calls = [call];
        this.#unanswered.set(this.#unanswered.size + 1, calls);
        if (!call.write) reads.set(call.operation?.line, calls);
      }
    }
    return [...this.#unanswered.values()];
  }

  /**
   * Buffers hide how long an upload takes. The estimate leaves time for a repeat, unless the
   * network has just been slower.
   * @param {{ bytes: number, rate: number, timeout: number }} upload
   */
  #uploadTime({ bytes, rate, timeout }) {
    const estimate = Math.min(bytes / rate, timeout / 4);
    if (bytes < LARGE_REQUEST_BYTES) return estimate;
    return Math.max(estimate, 2 * this.#cluster.lastUploadTime);
  }

  /**
   * @param {Call} call
   * @param {number} window
   */
  #toLine({ operation, write, deadline }, window) {
    const fields = write?.beginAttempt(this, { window, remaining: deadline.remaining() });
    if (!fields) return `${operation?.line}\n`;
    return `${operation?.line.slice(0, -1)},${fields}}\n`;
  }

  /**
   * Reports results as they arrive, so that a slow item delays no other. The last result waits for
   * the end of the response, because its caller could not yet reuse the connection.
   * @param {number} count
   */
  async #receiveLines(count) {
    const limit = this.#cluster.settings.maxAnswerBytes;
    const splitter = new LineSplitter(limit);
    let position = 0;
    let lastLine;
    while (true) {
      const chunk = await this.#exchange.readBytes();
      if (chunk === undefined) break;
      for (const line of splitter.add(chunk)) {
        position++;
        if (position < count) this.#receiveLine(line, position);
        else lastLine ??= line;
      }
    }
    this.#receiveLine(lastLine ?? splitter.end(), count);
    if (splitter.isInValue) {
      this.#cluster.acceptsDetached = false;
      throw new ConnectionError(CHANGED_VALUE);
    }
    if (splitter.hasDroppedLine) throw tooLargeError('A response', limit);
  }

  /**
   * @param {import('./responses.js').Line} line
   * @param {number} position
   */
  #receiveLine(line, position) {
    const item = line.document?.item ?? position;
    for (const [index, call] of (this.#unanswered.get(item) ?? []).entries()) {
      const result = toResult(call, documentOf(line, { isFirst: index === 0 }), line.text);
      if (!result) return;
      call.wasAnswered = true;
      this.#report(call, result);
    }
    this.#unanswered.delete(item);
  }

  /** @param {any} document the response's body, if that is JSON */
  #failWithResponse(document) {
    const { status } = this.#exchange;
    this.isUnauthenticated = status === 401 && isProblem(document);
    this.isTooLarge = status === 413;
    this.#failUnanswered((isWrite) =>
      isProblem(document) ? nodeError(document, { isWrite }) : proxyError(status, { isWrite }),
    );
  }

  /** @param {Error} error */
  #failWithoutResponse(error) {
    // After a failed probe, the calls have no items yet.
    if (!this.isSent && this.#unanswered.size === 0) this.#assignItems();
    this.#failUnanswered((isWrite) => {
      if (isWrite && this.isSent) return new UnknownOutcomeError(error.message);
      return error instanceof RejectedError ? error : new UnavailableError(error.message);
    });
  }

  /** @param {(isWrite: boolean) => KvorumError} createError */
  #failUnanswered(createError) {
    for (const calls of this.#unanswered.values()) {
      for (const call of calls) this.#report(call, { error: createError(Boolean(call.write)) });
    }
  }

  /**
   * @param {Call} call
   * @param {Result} result
   */
  #report(call, result) {
    if (this.#exchange.isClosed) return;
    const { error } = result;
    if (error) this.errors.set(call, error);
    const isOutage = error instanceof UnavailableError || error instanceof UnknownOutcomeError;
    if (isOutage && !REFUSED_ID_CODES.includes(error.code)) this.recordFailure();
    if (!call.isDone) this.#options.onResult(call, result);
  }
}
