// The package as Node sees it, with the settings that need files.

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { Agent, request } from 'node:https';
import { resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { Kvorum as PortableKvorum } from './client.js';
import { parseEndpoints } from './endpoints.js';
import { checkedToken } from './token.js';

export * from './index.js';

/**
 * @typedef {object} FileSettings
 * @property {string} [tokenFile] a file with the token, which is read again once a second
 * @property {string} [authorities] a PEM file with the trusted CAs
 * @property {string | [string, string]} [certificate] a PEM file with the client certificate and its key, or one for each
 */

/** A client of a Kvorum cluster. It connects lazily. */
export class Kvorum extends PortableKvorum {
  #agent;

  /**
   * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
   * @param {import('./client.js').Settings & FileSettings} [settings]
   */
  constructor(endpoints = 'localhost:8080', { tokenFile, authorities, certificate, ...settings } = {}) {
    const agent = authorities === undefined && certificate === undefined ? undefined : tlsAgent(authorities, certificate);
    if (agent && settings.fetch) throw new TypeError('Set either fetch, or authorities and certificate');
    if (agent) settings.fetch = (url, init) => (/^https:/i.test(url) ? fetchThrough(agent, url, init) : fetch(url, init));
    if (tokenFile !== undefined) {
      if (settings.token !== undefined) throw new TypeError('Set either token or tokenFile');
      const path = resolve(tokenFile);
      checkedToken(readFileSync(path, 'utf8'));
      settings.token = () => readFile(path, 'utf8');
    }
    super(parseEndpoints(endpoints, Boolean(agent)), settings);
    this.#agent = agent;
  }

  async close() {
    await super.close();
    this.#agent?.destroy();
  }
}

/** @param {FileSettings['authorities']} authorities @param {FileSettings['certificate']} certificate */
function tlsAgent(authorities, certificate) {
  const [chain, key] = typeof certificate === 'string' ? [certificate, certificate] : certificate ?? [];
  // The error of a missing file would quote the key.
  if ([authorities, chain, key].some((path) => path?.includes('-----'))) throw new TypeError('TLS settings name PEM files, not their text');
  const read = (/** @type {string | undefined} */ path) => (path === undefined ? undefined : readFileSync(path));
  try {
    const ca = read(authorities);
    // Node would accept any file as a list of CAs.
    if (ca) new X509Certificate(ca);
    // Nodes close a connection that has been idle for a minute, and no write should be sent at just that moment.
    return new Agent({ keepAlive: true, timeout: 20_000, secureContext: createSecureContext({ ca, cert: read(chain), key: read(key) }) });
  } catch (cause) {
    throw new TypeError(`authorities and certificate must name PEM files, with an unencrypted key: ${cause}`, { cause });
  }
}

/**
 * What the client needs of fetch. Node's own takes neither CAs nor a certificate without another package.
 * @param {Agent} agent @param {string} url @param {import('./transport.js').FetchOptions} init
 */
async function fetchThrough(agent, url, { method, headers, body, signal }) {
  /** @type {import('node:http').IncomingMessage} */
  const response = await new Promise((respond, fail) => request(url, { agent, method, headers, signal }, respond)
    .on('error', (cause) => fail(new TypeError('fetch failed', { cause })))
    .end(body));
  const chunks = response[Symbol.asyncIterator]();
  const stream = new ReadableStream({
    async pull(controller) {
      const { done, value } = await chunks.next();
      return done ? controller.close() : controller.enqueue(value);
    },
  });
  return new Response(stream, { status: response.statusCode, headers: /** @type {Record<string, string>} */ (response.headers) });
}
