// Node leaves an address that refuses a connection, but returns to one that accepts it and then
// fails, as a port forwarder without a target does.

import { resolve } from './resolver.js';

const MAX_FAILED = 64;

/** Has new connections try those addresses last at which a request got no response. */
export class AddressOrder {
  /** @type {string[]} each as "address port", the most recent failure last */
  #failed = [];

  /**
   * @param {unknown} port
   * @returns {import('node:net').LookupFunction}
   */
  lookup(port) {
    const rank = (/** @type {string} */ address) => this.#failed.indexOf(`${address} ${port}`);
    return (hostname, options, callback) =>
      void resolve(hostname, options).then(({ error, found, family }) => {
        const sorted = Array.isArray(found)
          ? [...found].sort((a, b) => rank(a.address) - rank(b.address))
          : found;
        callback(error, sorted, family);
      });
  }

  /**
   * @param {import('node:http').ClientRequest} request the first one on its connection
   * @param {unknown} port
   */
  observe(request, port) {
    request.once('socket', (socket) =>
      socket.once('connect', () => {
        const target = `${socket.remoteAddress} ${port}`;
        const others = () => this.#failed.filter((each) => each !== target);
        const demote = () => (this.#failed = [...others(), target].slice(-MAX_FAILED));
        request.once('error', demote);
        request.once('response', () => {
          request.off('error', demote);
          this.#failed = others();
        });
      }),
    );
  }
}
