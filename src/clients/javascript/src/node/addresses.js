// Node leaves an address that refuses a connection, but returns to one that accepts it and then
// fails, as a port forwarder without a target does.

import { now } from '../time.js';
import { resolve, wasLookedUp } from './resolver.js';

const MAX_FAILED = 64;
/** Enough for a resolver to get past two silent name servers. */
const MAX_FIRST_LOOKUP = 15_000;

/** Has new connections try those addresses last at which a request got no response. */
export class AddressOrder {
  /** @type {string[]} each as "address port", the most recent failure last */
  #failed = [];
  /** @type {Map<string, number>} by host, when its first lookup ended or will be overdue */
  #firstLookupEnds = new Map();

  /** Returns when a connection last waited for a host's first lookup that was not overdue. */
  resolvedAt() {
    if (this.#firstLookupEnds.size === 0) return -Infinity;
    return Math.min(now(), Math.max(...this.#firstLookupEnds.values()));
  }

  /**
   * @param {string} name
   * @param {import('node:dns').LookupOptions} options
   */
  #resolve(name, options) {
    const answer = resolve(name, options);
    if (!this.#firstLookupEnds.has(name) && !wasLookedUp(name)) {
      const overdueAt = now() + MAX_FIRST_LOOKUP;
      this.#firstLookupEnds.set(name, overdueAt);
      void answer.then(() => this.#firstLookupEnds.set(name, Math.min(now(), overdueAt)));
    }
    return answer;
  }

  /**
   * @param {unknown} port
   * @returns {import('node:net').LookupFunction}
   */
  lookup(port) {
    const rank = (/** @type {string} */ address) => this.#failed.indexOf(`${address} ${port}`);
    return (hostname, options, callback) =>
      void this.#resolve(hostname, options).then(({ error, found, family }) => {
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
