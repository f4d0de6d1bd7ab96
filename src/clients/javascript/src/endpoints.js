// The addresses of the nodes, and what the client knows of their health.

import { now } from './time.js';

const ADDRESS = /^(https?:\/\/)?(\[[0-9a-f:.]+]|\w[\w.-]*)(?::(\d{1,5}))?(\/[\w./~%-]*)?$/i;

export class Endpoint {
  silent = false;
  saysSick = false;
  probing = false;
  heardAt = -Infinity;
  probedAt = -Infinity;
  overloadedAt = -Infinity;
  #avoidedUntil = -Infinity;
  #strikes = 0;
  #usual = 0;

  /** @param {string} url */
  constructor(url) {
    this.url = url;
  }

  /** 0 if it is healthy, and higher the worse it is. */
  rank() {
    if (this.silent) return 3;
    return this.saysSick ? 2 : Number(now() < this.#avoidedUntil);
  }

  /** The time within which it should answer. Nodes need about 200 ms to route around an unresponsive peer. */
  patience() {
    return Math.max(200, 4 * this.#usual);
  }

  heard() {
    this.heardAt = now();
    this.silent = false;
  }

  /** @param {number} took */
  served(took) {
    // The sample is capped, so that one stall does not make long waits seem normal.
    this.#usual += (Math.min(took, 2 * this.patience()) - this.#usual) / 8;
  }

  /** A node can pass probes while it fails calls, so the time doubles if it fails again soon. */
  avoid() {
    if (now() < this.#avoidedUntil) return;
    this.#strikes = now() < this.#avoidedUntil + 5000 ? this.#strikes + 1 : 0;
    this.#avoidedUntil = now() + Math.min(30_000, 500 * 2 ** this.#strikes);
  }
}

/**
 * The first of the healthiest.
 * @param {Endpoint[]} endpoints
 */
export const best = (endpoints) => endpoints.reduce((one, other) => (other.rank() < one.rank() ? other : one));

/** @param {string | string[]} given @param {boolean} tls whether host:port means HTTPS */
export function parseEndpoints(given, tls) {
  const all = [given].flat().join(',');
  const urls = all.replace(/^[\s,]+|[\s,]+$/g, '').split(/[\s,]+/).map((text) => {
    const [address, scheme, , port = '80'] = ADDRESS.exec(text) ?? [];
    if (!address || Number(port) < 1 || Number(port) > 65535) {
      // People put passwords and tokens into URLs.
      const shown = /[@?#]/.test(all) ? 'one with a password or a query' : `"${text}"`;
      throw new TypeError(`An endpoint must look like localhost:8080 or https://localhost:8080, got ${shown}`);
    }
    return (scheme ? text : `${tls ? 'https' : 'http'}://${text}`).replace(/\/+$/, '');
  });
  return [...new Set(urls)];
}
