// What the calls, watches and locks of one client share: fetch, probes and the cluster's time.

import { Endpoint } from './endpoints.js';
import { closed, tooLarge, UnavailableError } from './errors.js';
import { Queues } from './queues.js';
import { after, now, onAbort, wait } from './time.js';
import { WriteIds } from './writes.js';

/** @import { Token } from './token.js' */
/** @typedef {{ method: string, headers: Record<string, string>, body?: string, signal: AbortSignal } & RequestInit} FetchOptions */

/** A request got no complete response. */
export class Broken extends Error {}

export class Transport {
  ids = new WriteIds();
  lockWaiters = new Queues();
  /**
   * The locks that were released a moment ago.
   * @type {Map<string, import('./lock.js').FencedLock>}
   */
  releasedLocks = new Map();
  closed = false;
  /** How long the last large request waited for its response to begin. */
  lastUpload = 0;
  /** @type {Set<Promise<unknown>>} */
  #running = new Set();
  #retryBudget = 10;
  #end = new AbortController();
  /** Aborts when the client has closed. */
  signal = this.#end.signal;

  /** @param {string[]} urls @param {Required<Omit<import('./client.js').Settings, 'token'>>} settings @param {Token} token */
  constructor(urls, settings, token) {
    this.endpoints = urls.map((url) => new Endpoint(url));
    this.settings = settings;
    this.token = token;
    this.slots = new Queues(settings.connections);
  }

  /**
   * Runs a call, or all the calls of an update or batch. close() waits for it.
   * @template T @param {() => Promise<T>} work
   */
  async admit(work, urgent = false) {
    if (this.closed) throw closed();
    if (!urgent && this.#running.size >= this.settings.connections + this.settings.waitQueue) {
      throw new UnavailableError('The request was not sent, because too many calls are waiting. Use batch(), or increase waitQueue');
    }
    const running = work();
    this.#running.add(running);
    return running.finally(() => this.#running.delete(running));
  }

  /** Ten calls earn one retry, so that retries cannot multiply an overload. */
  called() {
    this.#retryBudget = Math.min(10, this.#retryBudget + 0.1);
    this.probeUnhealthy();
  }

  mayRetry() {
    if (this.#retryBudget < 1) return false;
    this.#retryBudget--;
    return true;
  }

  probeUnhealthy() {
    for (const endpoint of this.endpoints) if (endpoint.silent || endpoint.saysSick) this.#probeSoon(endpoint, 1000);
  }

  /**
   * To be called again and again while somebody waits for the endpoint. It counts as silent as soon as another one responds while its
   * probe is overdue. A slow cluster or client does not cause that.
   * @param {Endpoint} endpoint @param {number} interval
   */
  suspect(endpoint, interval) {
    this.#probeSoon(endpoint, interval);
    const overdueAt = endpoint.probedAt + endpoint.patience() / 2;
    if (!endpoint.probing || endpoint.heardAt >= endpoint.probedAt || now() <= overdueAt) return;
    for (const witness of this.endpoints.filter((other) => other !== endpoint).sort((a, b) => a.rank() - b.rank()).slice(0, 2)) {
      this.#probeSoon(witness, interval);
      endpoint.silent ||= witness.heardAt > overdueAt;
    }
  }

  /** @param {Endpoint} endpoint @param {number} interval */
  #probeSoon(endpoint, interval) {
    if (endpoint.probing || now() - endpoint.probedAt < interval) return;
    endpoint.probing = true;
    endpoint.probedAt = now();
    const exchange = new Exchange(this, endpoint, this.signal);
    const cancel = after(Math.max(1000, endpoint.patience()), () => {
      endpoint.silent = true;
      exchange.abort();
    }, true);
    // The probe has recorded its failure in the endpoint.
    exchange.probe().catch(() => {}).finally(() => {
      cancel();
      exchange.abort();
      endpoint.probing = false;
    });
  }

  async close() {
    this.closed = true;
    await wait(Promise.allSettled(this.#running), this.settings.timeout);
    this.#end.abort();
  }
}

/** One request and its response, possibly after a probe. Without a body it is a GET, and with one a POST. It must be aborted in the end. */
export class Exchange {
  sent = false;
  activeAt = now();
  status = 0;
  contentType = '';
  #transport;
  #abort = new AbortController();
  #forget;
  #underWay = false;
  #decoder = new TextDecoder();
  /** @type {ReadableStreamDefaultReader<Uint8Array> | undefined} */
  #reader;

  /** @param {Transport} transport @param {Endpoint} endpoint @param {AbortSignal} signal */
  constructor(transport, endpoint, signal) {
    this.#transport = transport;
    this.endpoint = endpoint;
    this.aborted = signal.aborted;
    this.#forget = signal.aborted ? undefined : onAbort(signal, () => this.abort());
  }

  abort() {
    this.aborted = true;
    this.#forget?.();
    if (this.#underWay) this.#abort.abort();
  }

  /** Any response will do, because not every proxy forwards probes. A server error comes from a proxy whose node is gone. */
  async probe() {
    await this.#request('/health/live', {});
    await this.readAll();
    this.endpoint.saysSick ||= this.status >= 500;
  }

  /** @param {string} path @param {Record<string, string>} headers @param {string} [body] */
  open(path, headers, body) {
    this.sent = !this.aborted;
    return this.#request(path, headers, body);
  }

  /** @param {string} path @param {Record<string, string>} headers @param {string} [body] */
  async #request(path, headers, body) {
    if (this.aborted) throw new Broken('the request was aborted');
    const { ids, token, settings: { fetch } } = this.#transport;
    const sentAt = this.activeAt = now();
    this.#underWay = true;
    // With a cache, a browser would hold a probe back until an earlier one has its response.
    const init = { method: body ? 'POST' : 'GET', headers, body, signal: this.#abort.signal };
    const response = await this.#heard(() => fetch(this.endpoint.url + path, { ...init, redirect: 'manual', cache: 'no-store' }));
    this.status = response.status;
    this.contentType = response.headers.get('Content-Type')?.toLowerCase() ?? '';
    this.#reader = response.body?.getReader();
    this.endpoint.saysSick = response.headers.has('X-Kvorum-Sick');
    const time = response.headers.get('X-Kvorum-Time') ?? '';
    if (/^\d{1,14}$/.test(time)) ids.hear(Number(time), sentAt);
    // A healthy node that tells no time accepts no ids.
    else if (this.status === 200 && response.headers.has('X-Request-Id') && !this.endpoint.saysSick) ids.knowsTime = false;
    if (this.status === 401) token.rejected();
  }

  /** The next piece of the response's body, or undefined at its end. */
  async read() {
    const bytes = (await this.#heard(async () => this.#reader?.read()))?.value;
    this.#underWay = Boolean(bytes);
    return bytes && this.#decoder.decode(bytes, { stream: true });
  }

  /** The body as at most `count` lines, of which the last has all the rest. The size limit is for each, as a batch can be any size. */
  async readAll(count = 1) {
    const [limit, lines] = [this.#transport.settings.maxAnswerBytes, ['']];
    for (let piece = await this.read(); piece !== undefined; piece = await this.read()) {
      for (const [index, text] of piece.split('\n').entries()) {
        if (index > 0 && lines.length < count) lines.push('');
        if ((lines[lines.length - 1] += text).length > limit) throw tooLarge('A response', limit);
      }
    }
    return lines;
  }

  /** @template T @param {() => Promise<T>} step */
  async #heard(step) {
    try {
      const result = await step();
      this.activeAt = now();
      this.endpoint.heard();
      return result;
    } catch (/** @type {any} */ failure) {
      if (this.aborted) throw new Broken('the request was aborted');
      const cause = failure?.cause ?? failure;
      // A browser never tells why a request failed, so there it counts as sent.
      if (isUnsent(cause)) this.sent = false;
      this.endpoint.silent = true;
      throw new Broken(`${this.sent ? 'no response' : 'no connection'} (${cause?.message?.trim() || cause?.code})`);
    }
  }
}

/** @param {any} cause @returns {boolean} */
function isUnsent(cause) {
  if (cause instanceof AggregateError) return cause.errors.every(isUnsent);
  return ['connect', 'getaddrinfo'].includes(cause?.syscall) || cause?.code === 'UND_ERR_CONNECT_TIMEOUT';
}
