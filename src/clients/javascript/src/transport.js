// What the client needs of HTTP, and how fetch provides it. Node has its own in node/transport.js.

/** @typedef {{ method: string, headers: Record<string, string>, body?: string }} HttpRequest */

/**
 * @typedef {object} HttpResponse
 * @property {number} status
 * @property {(name: string) => string | undefined} header takes a name in lower case
 * @property {() => Promise<Uint8Array | undefined>} read returns the next chunk, or undefined at
 *   the end
 * @property {(chunk: Uint8Array) => string} decode keeps a split character for the next chunk
 */

/**
 * @typedef {object} PendingRequest
 * @property {Promise<HttpResponse>} response
 * @property {() => void} abort
 * @property {() => void} [unref]
 * @property {() => void} [discardConnection] keeps it from reuse, once the response has ended
 * @property {() => boolean} [isBuffered] whether a part of it has yet to leave the process
 */

/**
 * @typedef {object} Transport
 * @property {boolean} mayResend whether the runtime itself can send a request twice
 * @property {(url: string, request: HttpRequest) => PendingRequest} send
 * @property {(url: string) => boolean} [usesHook] whether requests follow a replaced global fetch
 * @property {(url: string, since: number) => boolean} [mayHaveMoved] whether the host's DNS answer
 *   in use is older than that time
 * @property {() => number} [resolvedAt] when a connection last waited for a host's first lookup
 * @property {(url: string) => boolean} [prefetch] looks a new host up; false means "ask again later"
 * @property {() => Promise<void>} [close]
 */

/** @typedef {HttpRequest & { signal: AbortSignal } & RequestInit} FetchOptions */
/** @typedef {(url: string, init: FetchOptions) => Promise<Response>} Fetch */

/** Bun, Deno and Electron also claim to be Node, but have their own HTTP stacks. */
export function isNode() {
  const { node, bun, deno, electron } = globalThis.process?.versions ?? {};
  return Boolean(node) && !bun && !deno && !electron;
}

/**
 * @param {Fetch} [customFetch]
 * @returns {Transport}
 */
export function fetchTransport(customFetch) {
  return {
    mayResend: !isNode(),
    send(url, request) {
      const controller = new AbortController();
      const response = (customFetch ?? fetch)(url, {
        ...request,
        signal: controller.signal,
        redirect: 'manual',
        // With a cache, a browser would hold a probe back until an earlier one has its response.
        cache: 'no-store',
      });
      return {
        response: Promise.resolve(response).then(toHttpResponse),
        abort: () => controller.abort(),
      };
    },
  };
}

/**
 * @param {Response} response
 * @returns {HttpResponse}
 */
function toHttpResponse({ status, headers, body }) {
  const reader = body?.getReader();
  const decoder = new TextDecoder();
  return {
    status,
    header: (name) => headers.get(name) ?? undefined,
    read: async () => (await reader?.read())?.value,
    decode: (chunk) => decoder.decode(chunk, { stream: true }),
  };
}
