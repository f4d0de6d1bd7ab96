// HTTP through node:http, which takes a fraction of the processor time that fetch does.

import http from 'node:http';
import https from 'node:https';
import { StringDecoder } from 'node:string_decoder';
import { urlToHttpOptions } from 'node:url';
import { fetchTransport, isNode } from '../transport.js';
import { AddressOrder } from './addresses.js';
import { hookedFetch, isFetchHooked } from './hooks.js';
import { mayHaveMoved, prefetch } from './resolver.js';

/** @import { HttpRequest, PendingRequest } from '../transport.js' */

// Nodes and proxies close idle connections, and no write should be sent at just that moment. A TLS
// connection is kept for longer, because it is expensive to replace.
const IDLE_TIMEOUT = 4000;
const TLS_IDLE_TIMEOUT = 20_000;
const MAX_BUFFERED_CHUNKS = 16;

/** @param {import('node:tls').SecureContext} [secureContext] */
const createHttpsAgent = (secureContext) =>
  new https.Agent({ keepAlive: true, timeout: TLS_IDLE_TIMEOUT, secureContext });

// Clients share their connections, because some programs create one per job and never close it.
const httpAgent = new http.Agent({ keepAlive: true, timeout: IDLE_TIMEOUT });
const httpsAgent = createHttpsAgent();
/** @type {WeakMap<object, NodeTransport>} */
const lastUsers = new WeakMap();

export class NodeTransport {
  mayResend = !isNode();
  #httpsAgent;
  #isDirect;
  #fetch = fetchTransport(hookedFetch);
  /** @type {Set<http.ClientRequest>} */
  #requests = new Set();
  #addresses = new AddressOrder();
  /** Most requests go to the URL of the one before, which is then not parsed again. */
  #lastUrl = '';
  /** @type {http.RequestOptions} */
  #lastTarget = {};

  /** @param {{ secureContext?: import('node:tls').SecureContext, isDirect: boolean }} options */
  constructor({ secureContext, isDirect }) {
    this.#isDirect = isDirect;
    this.#httpsAgent = secureContext ? createHttpsAgent(secureContext) : httpsAgent;
  }

  /**
   * @param {string} url
   * @param {HttpRequest} request
   * @returns {PendingRequest}
   */
  send(url, { method, headers, body }) {
    const { protocol, hostname, port, path } = this.#parse(url);
    const client = protocol === 'https:' ? https : http;
    const agent = protocol === 'https:' ? this.#httpsAgent : httpAgent;
    if (this.usesHook(url)) return this.#fetch.send(url, { method, headers, body });
    const lookup = this.#addresses.lookup(port);
    const request = client.request({ hostname, port, path, method, headers, agent, lookup });
    request.setHeader('User-Agent', 'node');
    request.setHeader('Accept-Encoding', 'identity');
    this.#requests.add(request);
    request.on('close', () => {
      this.#requests.delete(request);
      if (request.socket) lastUsers.set(request.socket, this);
    });
    if (!request.reusedSocket) this.#addresses.observe(request, port);
    if (!request.reusedSocket && protocol === 'https:') freeTlsOnClose(request);
    const response = new Promise((resolve, reject) => {
      request.on('response', (message) => resolve(new NodeResponse(message)));
      request.on('error', reject);
    });
    request.end(body);
    return {
      response,
      abort: () => request.destroy(),
      unref: () => unref(request),
      discardConnection: () =>
        idleSockets(agent)
          .find((idle) => idle === request.socket)
          ?.destroy(),
      isBuffered: () => !request.writableFinished,
    };
  }

  /**
   * @param {string} url
   * @param {number} since
   */
  mayHaveMoved(url, since) {
    return URL.canParse(url) && mayHaveMoved(new URL(url).hostname, since);
  }

  resolvedAt() {
    return this.#addresses.resolvedAt();
  }

  /** @param {string} url */
  prefetch(url) {
    return !URL.canParse(url) || this.usesHook(url) || prefetch(this.#parse(url).hostname ?? '');
  }

  /** @param {string} url */
  usesHook(url) {
    // fetch cannot use the client's own certificates.
    const hasOwnTls = this.#httpsAgent !== httpsAgent && /^https:/i.test(url);
    return !this.#isDirect && !hasOwnTls && isFetchHooked();
  }

  /** Resolves once all sockets have closed that no other client has taken over. */
  async close() {
    await Promise.all([...this.#requests].map(destroy));
    const idle = [httpAgent, this.#httpsAgent].flatMap(idleSockets);
    await Promise.all(
      idle.filter((socket) => (lastUsers.get(socket) ?? this) === this).map(destroy),
    );
  }

  /** @param {string} url */
  #parse(url) {
    if (url !== this.#lastUrl) {
      this.#lastTarget = urlToHttpOptions(new URL(url));
      this.#lastUrl = url;
    }
    return this.#lastTarget;
  }
}

/**
 * Node 20 to 24 do not free the TLS state of a connection to a name's second address. A request
 * whose handshake fails there stays in memory forever, with its socket and body. The public remedy
 * is to send only after the handshake, but a library that mocks HTTPS may never report one.
 * @param {http.ClientRequest} request the first one on its connection
 */
function freeTlsOnClose(request) {
  request.once('socket', (socket) =>
    socket.once('connect', () => {
      const handle = Reflect.get(socket, '_handle');
      socket.once('close', () => handle?.destroySSL?.());
    }),
  );
}

/** @param {http.Agent} agent */
function idleSockets(agent) {
  return Object.values(agent.freeSockets).flatMap((pool) => pool ?? []);
}

/** @param {http.ClientRequest} request */
function unref(request) {
  // The socket of a finished request may already serve another one.
  if (request.destroyed) return;
  if (request.socket) request.socket.unref();
  else request.once('socket', (socket) => socket.unref());
}

/** @param {import('node:stream').Writable} stream */
function destroy(stream) {
  return new Promise((resolve) => stream.once('close', resolve).destroy());
}

/** Reads a body through events, which costs less than the stream's async iterator. */
class NodeResponse {
  #message;
  /** @type {Uint8Array[]} */
  #chunks = [];
  /** @type {StringDecoder | undefined} */
  #decoder;
  /** @type {Error | undefined} */
  #error;
  /** @type {(value?: unknown) => void} */
  #wakeReader = () => {};

  /** @param {http.IncomingMessage} message */
  constructor(message) {
    this.#message = message;
    this.status = message.statusCode ?? 0;
    message.on('data', (chunk) => {
      this.#chunks.push(chunk);
      if (this.#chunks.length >= MAX_BUFFERED_CHUNKS) message.pause();
      this.#wakeReader();
    });
    message.on('end', () => this.#wakeReader());
    message.on('close', () => {
      if (!message.readableEnded) this.#error = new Error('the connection closed');
      this.#wakeReader();
    });
  }

  /** @param {string} name */
  header(name) {
    return this.#message.headers[name]?.toString();
  }

  async read() {
    while (this.#chunks.length === 0 && !this.#message.readableEnded) {
      if (this.#error) throw this.#error;
      this.#message.resume();
      await new Promise((resolve) => {
        this.#wakeReader = resolve;
      });
    }
    return this.#chunks.shift();
  }

  /** @param {Uint8Array} chunk */
  decode(chunk) {
    this.#decoder ??= new StringDecoder();
    return this.#decoder.write(chunk);
  }
}
