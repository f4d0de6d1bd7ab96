// Watches: the event stream, and how it is resumed at another node.

import { best } from './endpoints.js';
import {
  checkOptions, closed, failureOf, isProblem, KvorumError, proxyFailure, RejectedError, tooLarge, UnavailableError,
} from './errors.js';
import { parse } from './json.js';
import { Entry } from './operations.js';
import { after, backoff, millis, now, onAbort, wait } from './time.js';
import { Broken, Exchange } from './transport.js';

/** @import { CallOptions } from './call.js' */
/** @import { Transport } from './transport.js' */
/** @typedef {CallOptions & { exact?: boolean, state?: boolean, values?: boolean, since?: string }} FollowOptions */
/** @typedef {FollowOptions & { allEvents?: boolean }} WatchOptions */
/**
 * A put, delete or expire has a key, a put has an entry with its value, and a stale has a problem. A watch can resume from any id.
 * @typedef {object} WatchEvent
 * @property {'put' | 'delete' | 'expire' | 'resync' | 'synced' | 'stale'} type
 * @property {string} [key]
 * @property {Entry} [entry]
 * @property {any} [value]
 * @property {string} [id]
 * @property {KvorumError} [problem]
 */

/** A node says at least every 5 seconds whether the watch is current. */
export const SILENCE = 15_000;
// A node may need half a minute to load a large prefix.
const MAX_STALE_IN_A_ROW = 6;

/** Parses server-sent events. Their lines end only at CR and LF, and not at U+2028 and its like in a value. */
export class EventParser {
  #limit;
  #line = '';
  #afterReturn = false;
  #event = { name: '', data: '', id: /** @type {string | undefined} */ (undefined) };

  /** @param {number} limit */
  constructor(limit) {
    this.#limit = limit;
  }

  /**
   * Yields each event that the piece completes.
   * @param {string} piece
   */
  *add(piece) {
    const ends = (this.#afterReturn ? piece.replace(/^\n/, '') : piece).split(/\r\n|\n|\r/);
    const rest = ends.pop();
    this.#afterReturn = piece.endsWith('\r');
    for (const end of ends) {
      const [line, event] = [this.#line + end, this.#event];
      const [, field, content] = /^([^:]*):? ?(.*)$/s.exec(line) ?? [];
      this.#line = '';
      if (field === 'data') event.data += `${content}\n`;
      if (field === 'event') event.name = content;
      if (field === 'id') event.id = content;
      if (line) continue;
      this.#event = { name: '', data: '', id: undefined };
      if (event.data) yield event;
    }
    this.#line += rest;
    if (this.#line.length + this.#event.data.length > this.#limit) throw tooLarge('An event', this.#limit);
  }
}

/** @param {{ name: string, data: string, id?: string }} event @returns {WatchEvent | undefined} */
function eventOf({ name: type, data: text, id }) {
  const data = parse(text);
  if (type === 'error' && isProblem(data)) throw new RejectedError(data.detail, data);
  if (type === 'stale') return { type, problem: failureOf(data, false) };
  if (type === 'delete' || type === 'expire') return { type, key: data.key, id };
  if (type === 'resync' || type === 'synced') return { type, id };
  if (type !== 'put') return undefined;
  const entry = new Entry(data);
  // Only the value of a key with siblings needs a getter, which throws.
  return entry.siblings.length > 1 ? { type, key: entry.key, entry, get value() { return entry.value; } }
    : { type, key: entry.key, entry, value: entry.value };
}

/** @param {string} key */
function crc32(key) {
  let crc = ~0;
  for (const byte of new TextEncoder().encode(key)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xEDB88320 : 0);
  }
  return (~crc >>> 0).toString(16).padStart(8, '0');
}

/** Reads a watch's events from one node after another, as fast as they are asked for. */
export class Follower {
  #transport;
  #options;
  #timeout;
  #path;
  #headers;
  #key;
  #stop = new AbortController();
  #events = this.#run();
  #problem = /** @type {KvorumError} */ (new UnavailableError('No node began the watch in time'));
  #rounds = 0;
  #staleInARow = 0;
  #tokenRenewed = false;
  /** Aborts when the watch has ended, with null as the reason if it or its client was closed. */
  signal = this.#stop.signal;

  /** @param {Transport} transport @param {string} prefix @param {FollowOptions} options */
  constructor(transport, prefix, options) {
    checkOptions(options, ['exact', 'state', 'values', 'since', 'timeout', 'signal']);
    if (transport.closed) throw closed();
    if (typeof prefix !== 'string') throw new TypeError(`A prefix must be a string, got ${typeof prefix}`);
    if (options.exact && !prefix) throw new TypeError('An exact watch needs a key');
    if (options.since !== undefined && !/^[!-~]+$/.test(options.since)) throw new TypeError('since must be the id of an event');
    this.#transport = transport;
    this.#options = { ...options };
    this.#timeout = millis('timeout', options.timeout ?? transport.settings.timeout);
    this.#key = options.exact ? prefix : undefined;
    // fetch takes these two keys for paths however they are escaped, so they are picked out of a prefix.
    const byPath = options.exact && prefix !== '.' && prefix !== '..';
    const name = encodeURIComponent(prefix);
    this.#path = `${byPath ? `/kv/${name}?` : `/kv?prefix=${name}&`}watch=true&values=${options.values ?? true}`;
    // A node sends its refusals as events to a client that asks for an event stream by name.
    this.#headers = { Accept: '*/*', ...byPath && { 'X-Kvorum-Key-Checksum': crc32(prefix) } };
    const cleanups = [onAbort(transport.signal, () => this.stop()), onAbort(options.signal, () => this.stop(options.signal?.reason))];
    onAbort(this.signal, () => cleanups.forEach((cleanup) => cleanup()));
  }

  /** @param {unknown} [failure] */
  stop(failure = null) {
    this.#stop.abort(failure);
  }

  /** The next event, or undefined once the watch was closed. */
  async next() {
    try {
      const { value } = await this.#events.next();
      this.signal.throwIfAborted();
      return value ?? undefined;
    } catch (failure) {
      this.stop(failure);
      if (this.signal.reason) throw this.signal.reason;
      return undefined;
    }
  }

  /** The next event that is not stale. The watch fails if none comes within its timeout. */
  async progress() {
    const cancel = after(this.#timeout, () => this.stop(this.#problem));
    try {
      for (let event = await this.next(); event; event = await this.next()) if (event.type !== 'stale') return event;
      throw closed();
    } finally {
      cancel();
    }
  }

  /** @returns {AsyncGenerator<WatchEvent, void>} */
  async *#run() {
    for (;;) {
      for (let untried = this.#transport.endpoints; untried.length;) {
        const exchange = new Exchange(this.#transport, best(untried), this.signal);
        untried = untried.filter((endpoint) => endpoint !== exchange.endpoint);
        this.#staleInARow = 0;
        try {
          yield* this.#follow(exchange);
        } catch (failure) {
          this.signal.throwIfAborted();
          const why = failure instanceof Broken ? failure.message : 'the response is malformed';
          const problem = failure instanceof KvorumError ? failure
            : new UnavailableError(`The watch on ${exchange.endpoint.url} failed: ${why}`);
          if (!this.#mayPass(problem)) throw problem;
          exchange.abort();
          // After a stale event, the node has already said why it disconnects.
          if (!this.#staleInARow) yield this.#noted({ type: 'stale', problem });
        } finally {
          exchange.abort();
        }
      }
      await wait(null, backoff(this.#rounds++, 100, 2000), this.signal);
    }
  }

  /** @param {KvorumError} failure */
  #mayPass(failure) {
    if (failure.code !== 'unauthenticated' || this.#tokenRenewed) {
      return ['too_many_failed_logins', 'level_not_reached'].includes(failure.code) || failure instanceof UnavailableError;
    }
    // A watch outlives its token, so only the rejection of a fresh one is final.
    this.#transport.token.rejected();
    return this.#tokenRenewed = true;
  }

  /** @param {Exchange} exchange */
  async *#follow(exchange) {
    const { since, state } = this.#options;
    const parser = new EventParser(this.#transport.settings.maxAnswerBytes);
    // A watch at an unhealthy node has found no better one, and must not leave it again and again.
    let tolerated = Math.min(exchange.endpoint.rank(), 2);
    const opened = this.#transport.token.headers().then((token) => exchange.open(
      this.#path + (state && !since ? '&state=true' : ''), { ...this.#headers, ...token, ...since && { 'Last-Event-ID': since } }));
    await this.#supervised(exchange, tolerated, opened);
    if (exchange.status !== 200 || !exchange.contentType.startsWith('text/event-stream')) {
      const [body] = await this.#supervised(exchange, tolerated, exchange.readAll());
      const problem = exchange.contentType.includes('json') && parse(body);
      throw isProblem(problem) ? failureOf(problem, false) : proxyFailure(exchange.status, false);
    }
    while (this.#staleInARow < MAX_STALE_IN_A_ROW) {
      tolerated = Math.min(tolerated, exchange.endpoint.rank());
      const piece = await this.#supervised(exchange, tolerated, exchange.read());
      if (piece === undefined) throw new Broken('the node ended the stream');
      for (const parsed of parser.add(piece)) {
        const event = eventOf(parsed);
        if (event && (this.#key === undefined || (event.key ?? this.#key) === this.#key)) yield this.#noted(event);
      }
    }
  }

  /**
   * Waits for the node, unless it turns unhealthy.
   * @template T @param {Exchange} exchange @param {number} tolerated @param {Promise<T>} step
   */
  async #supervised(exchange, tolerated, step) {
    const [transport, { endpoint }] = [this.#transport, exchange];
    const deadline = now() + (exchange.status ? SILENCE : transport.settings.timeout);
    while (!await wait(step, 100, this.signal)) {
      transport.suspect(endpoint, 500);
      transport.probeUnhealthy();
      if ((endpoint.silent && exchange.status) || endpoint.rank() > Math.max(tolerated, best(transport.endpoints).rank())) {
        throw new Broken('the node is unhealthy');
      }
      if (now() > deadline) throw new Broken('no heartbeat. Check that the node is running, and that no proxy buffers the stream');
    }
    return step;
  }

  /** @param {WatchEvent} event */
  #noted(event) {
    this.#staleInARow = event.problem ? this.#staleInARow + 1 : 0;
    // A node's refusal says more than a failure to reach another node.
    if (event.problem && (event.problem.status || !this.#problem.status)) this.#problem = event.problem;
    if (event.type === 'synced') [this.#rounds, this.#tokenRenewed] = [0, false];
    this.#options.since = event.id ?? this.#options.since;
    return event;
  }
}

/** The events of a watch that has begun. Leaving a `for await` closes it. */
export class Watch {
  #follower;
  #events;

  /** @param {Follower} follower @param {WatchEvent | undefined} first @param {WatchOptions} options */
  constructor(follower, first, options) {
    this.#follower = follower;
    this.#events = this.#shown(first, options);
  }

  /** @param {WatchEvent | undefined} first @param {WatchOptions} options @returns {AsyncGenerator<WatchEvent, undefined>} */
  async *#shown(first, { allEvents, since }) {
    let resyncing = false;
    try {
      for (let event = first; event; event = await this.#follower.next()) {
        // A later resync is always shown, with the synced that ends it, because it stands for deletes that were missed.
        resyncing ||= event.type === 'resync' && (event !== first || since !== undefined);
        if (allEvents || event.key !== undefined || (resyncing && event.type !== 'stale')) yield event;
        resyncing &&= event.type !== 'synced';
      }
    } finally {
      this.close();
    }
  }

  /** @returns {Promise<IteratorResult<WatchEvent, undefined>>} */
  next() {
    return this.#events.next();
  }

  /** @returns {AsyncIterableIterator<WatchEvent>} */
  [Symbol.asyncIterator]() {
    return this.#events;
  }

  close() {
    this.#follower.stop();
  }
}
