import { ConnectionError, tooLargeError } from './errors.js';
import { now, onAbort } from './time.js';

/** @import { HttpRequest, HttpResponse, PendingRequest } from './transport.js' */

/**
 * One request and its response, possibly after a probe. An exchange reports what it sees to the
 * endpoint, and records the cluster's time. It must be closed.
 */
export class Exchange {
  /** Whether the request may have reached a node. */
  isSent = false;
  isClosed = false;
  /** Whether the last request found no connection at all. */
  isUnreachable = false;
  activeAt = now();
  #cluster;
  #removeAbortListener = () => {};
  /** @type {PendingRequest | undefined} */
  #pending;
  /** @type {HttpResponse | undefined} */
  #response;
  #isProbe = false;
  #discardsConnection = false;
  #ref = true;

  /**
   * @param {import('./cluster.js').Cluster} cluster
   * @param {import('./endpoints.js').Endpoint} endpoint
   * @param {AbortSignal} [signal] closes the exchange
   */
  constructor(cluster, endpoint, signal) {
    this.#cluster = cluster;
    this.endpoint = endpoint;
    this.#removeAbortListener = onAbort(signal, () => this.close());
  }

  /** The response's status, or 0 before there is one. */
  get status() {
    return this.#response?.status ?? 0;
  }

  get contentType() {
    return this.#response?.header('content-type')?.toLowerCase() ?? '';
  }

  /** Whether the account's rights have narrowed the listing in the response. */
  get isPartial() {
    return this.#response?.header('x-kvorum-partial') === 'true';
  }

  /** Whether close() would still keep the request from the node. */
  get isBuffered() {
    return this.#pending?.isBuffered?.() ?? false;
  }

  close() {
    this.isClosed = true;
    this.#removeAbortListener();
    this.#pending?.abort();
    this.#pending = undefined;
  }

  /** Lets the process exit during this request and the next. Returns false if it cannot. */
  unref() {
    if (this.#ref) this.#pending?.unref?.();
    this.#ref = false;
    return Boolean(this.#pending?.unref);
  }

  /**
   * Any response will do, because not every proxy forwards probes.
   * @param {Record<string, string>} [batchHeaders] make the probe an empty batch
   */
  async probe(batchHeaders) {
    this.#isProbe = true;
    if (batchHeaders)
      await this.#request('/kv', { method: 'POST', headers: batchHeaders, body: '' });
    else await this.#request('/health/live', { method: 'GET', headers: {} });
    await this.text();
  }

  /**
   * Resolves once the response has begun.
   * @param {string} path
   * @param {HttpRequest} request
   */
  send(path, request) {
    this.isSent = !this.isClosed;
    this.#isProbe = false;
    return this.#request(path, request);
  }

  /** Returns the next chunk of the body as text, or undefined at its end. */
  async read() {
    const chunk = await this.readBytes();
    return chunk && this.#response?.decode(chunk);
  }

  /** Returns the next chunk of the body, or undefined at its end. */
  async readBytes() {
    try {
      const chunk = await this.#response?.read();
      this.activeAt = now();
      if (!this.isClosed) this.endpoint.recordData();
      if (chunk === undefined) {
        if (this.#discardsConnection) this.#pending?.discardConnection?.();
        this.#pending = undefined;
      }
      return chunk;
    } catch (error) {
      throw this.#recordFailure(error);
    }
  }

  /** Returns the whole body. */
  async text() {
    const limit = this.#cluster.settings.maxAnswerBytes;
    let text = '';
    while (true) {
      const chunk = await this.read();
      if (chunk === undefined) return text;
      text += chunk;
      if (text.length > limit) throw tooLargeError('A response', limit);
    }
  }

  /**
   * @param {string} path
   * @param {HttpRequest} request
   */
  async #request(path, request) {
    if (this.isClosed) throw new ConnectionError('the request was aborted');
    const sentAt = now();
    this.activeAt = sentAt;
    this.#response = undefined;
    try {
      this.#pending = this.#cluster.transport.send(this.endpoint.url + path, request);
      if (!this.#ref) this.#pending.unref?.();
      this.#response = await this.#pending.response;
    } catch (error) {
      throw this.#recordFailure(error);
    }
    this.activeAt = now();
    this.#recordHeaders(this.#response, sentAt);
    if (this.status === 401) this.#cluster.token.invalidate(request.headers.Authorization);
  }

  /**
   * @param {HttpResponse} response
   * @param {number} sentAt
   */
  #recordHeaders(response, sentAt) {
    const { writeIds } = this.#cluster;
    const { status } = response;
    const saysSick = response.header('x-kvorum-sick') !== undefined;
    this.endpoint.recordResponse({ status, saysSick, sentAt, isProbe: this.#isProbe });
    this.#discardsConnection = (saysSick || status >= 500) && this.endpoint.tryReconnect();
    const time = response.header('x-kvorum-time') ?? '';
    if (/^\d{1,14}$/.test(time)) {
      writeIds.hear(Number(time), sentAt);
    } else if (status === 200 && response.header('x-request-id') && !saysSick) {
      // A healthy node that reports no time accepts no ids.
      writeIds.knowsTime = false;
    }
  }

  /** @param {any} error */
  #recordFailure(error) {
    if (this.isClosed) return new ConnectionError('the request was aborted');
    const cause = error?.cause ?? error;
    // A browser never tells why a request failed, so there every request counts as sent.
    this.isUnreachable = isConnectFailure(cause);
    // A fetch that retries reports only its last try, and an earlier one may have reached the node.
    if (this.isUnreachable && !this.#cluster.mayResend) this.isSent = false;
    // A proxy may hang up on probes although it passes calls.
    if (this.isUnreachable || !this.#isProbe) this.endpoint.recordDisconnect();
    const detail = cause?.message?.trim() || cause?.code;
    return new ConnectionError(`${this.isSent ? 'no response' : 'no connection'} (${detail})`);
  }
}

/**
 * @param {any} error
 * @returns {boolean}
 */
function isConnectFailure(error) {
  if (error?.name === 'AggregateError') return error.errors.every(isConnectFailure);
  return (
    ['connect', 'getaddrinfo'].includes(error?.syscall) || error?.code === 'UND_ERR_CONNECT_TIMEOUT'
  );
}
