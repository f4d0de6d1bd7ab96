// The package's entry point in Node. It adds node:http and the settings that need files.

import { checkFlag, checkOptions } from './arguments.js';
import { Kvorum as PortableKvorum } from './client.js';
import { parseEndpoints } from './endpoints.js';
import { fileTokenSupplier, loadSecureContext } from './node/credentials.js';
import { NodeTransport } from './node/transport.js';
import { SETTINGS } from './settings.js';
import { isNode } from './transport.js';

export * from './index.js';

/**
 * @typedef {object} FileSettings
 * @property {string} [tokenFile] a file with the token, which is read again once a second
 * @property {string} [authorities] a PEM file with the trusted CAs
 * @property {string | [string, string]} [certificate] a PEM file with the client certificate and
 *   its key, or one file for each
 */

const NODE_SETTINGS = [...SETTINGS, 'tokenFile', 'authorities', 'certificate'];

/** A client of a Kvorum cluster. It connects lazily. Durations are milliseconds. */
export class Kvorum extends PortableKvorum {
  /**
   * @param {string | string[]} [endpoints] the nodes, such as 'kv1:8080,kv2:8080'
   * @param {import('./settings.js').Settings & FileSettings} [settings]
   */
  constructor(endpoints = 'localhost:8080', settings = {}) {
    const { tokenFile, authorities, certificate, ...portable } = checkOptions(
      settings,
      NODE_SETTINGS,
    );
    const secureContext = loadSecureContext({ authorities, certificate });
    if (secureContext && portable.fetch)
      throw new TypeError('Set either fetch, or authorities and certificate');
    const isDirect = checkFlag('direct', portable.direct);
    if (isDirect && portable.fetch) throw new TypeError('Set either fetch or direct');
    if (tokenFile !== undefined) {
      if (portable.token !== undefined) throw new TypeError('Set either token or tokenFile');
      portable.token = fileTokenSupplier(tokenFile);
    }
    const urls = parseEndpoints(endpoints, secureContext ? 'https' : 'http');
    const usesNodeHttp = secureContext || (isNode() && !portable.fetch);
    super(
      urls,
      portable,
      usesNodeHttp ? new NodeTransport({ secureContext, isDirect }) : undefined,
    );
  }
}
