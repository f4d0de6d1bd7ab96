// The addresses of the nodes, and what the client knows of their health.

import { now } from './time.js';

const ADDRESS =
  /^(?<scheme>https?:\/\/)?(\[[0-9a-f:.]+]|\w[\w.-]*)(:(?<port>\d{1,5}))?(\/[\w./~%-]*)?$/i;

/** Nodes need about this long to route around an unresponsive peer. */
const MIN_LATENCY_LIMIT = 200;
const INITIAL_BACKOFF = 500;
const MAX_BACKOFF = 30_000;
const BACKOFF_RESET = 5000;

/** Calls prefer the endpoint with the lowest rank. */
export const Rank = Object.freeze({ HEALTHY: 0, AVOIDED: 1, SICK: 2, UNRESPONSIVE: 3 });

export class Endpoint {
  isUnresponsive = false;
  /** Whether the node has reported itself as sick. */
  isSick = false;
  isBeingProbed = false;
  respondedAt = -Infinity;
  /**
   * When the first request since the last response was sent, even if its caller has given up.
   * @type {number | undefined}
   */
  silentSince;
  probedAt = -Infinity;
  overloadedAt = -Infinity;
  #avoidedUntil = -Infinity;
  #backoff = INITIAL_BACKOFF;
  #averageLatency = 0;

  /** @param {string} url */
  constructor(url) {
    this.url = url;
  }

  /** @returns {number} */
  get rank() {
    if (this.isUnresponsive) return Rank.UNRESPONSIVE;
    if (this.isSick) return Rank.SICK;
    return now() < this.#avoidedUntil ? Rank.AVOIDED : Rank.HEALTHY;
  }

  /** The time within which the node should respond. */
  get latencyLimit() {
    return Math.max(MIN_LATENCY_LIMIT, 4 * this.#averageLatency);
  }

  recordResponse() {
    this.respondedAt = now();
    this.silentSince = undefined;
    this.isUnresponsive = false;
  }

  /** @param {number} latency */
  recordLatency(latency) {
    // The cap keeps one stall from making long waits seem normal.
    const sample = Math.min(latency, 2 * this.latencyLimit);
    this.#averageLatency += (sample - this.#averageLatency) / 8;
  }

  /** A node can pass probes while it fails calls, so the backoff doubles if it fails again soon. */
  avoid() {
    if (now() < this.#avoidedUntil) return;
    const failedAgain = now() < this.#avoidedUntil + BACKOFF_RESET;
    this.#backoff = failedAgain ? Math.min(MAX_BACKOFF, 2 * this.#backoff) : INITIAL_BACKOFF;
    this.#avoidedUntil = now() + this.#backoff;
  }
}

/**
 * Returns the first of the endpoints with the lowest rank.
 * @param {Endpoint[]} endpoints
 */
export function healthiest(endpoints) {
  return endpoints.reduce((best, endpoint) => (endpoint.rank < best.rank ? endpoint : best));
}

/**
 * Returns the distinct base URLs.
 * @param {string | string[]} endpoints
 * @param {'http' | 'https'} defaultScheme
 */
export function parseEndpoints(endpoints, defaultScheme) {
  const list = [endpoints].flat().join(',');
  const addresses = list.match(/[^\s,]+/g) ?? [''];
  const urls = addresses.map((address) => {
    const parts = ADDRESS.exec(address)?.groups;
    const port = Number(parts?.port ?? 80);
    // A URL parser would read a port without a host as an IPv4 address.
    if (!parts || port < 1 || port > 65535 || /^\d+$/.test(address)) {
      // People put passwords and tokens into URLs.
      const shown = /[@?#]/.test(list) ? 'one with a password or a query' : `"${address}"`;
      throw new TypeError(
        `An endpoint must look like localhost:8080 or https://localhost:8080, got ${shown}`,
      );
    }
    const url = parts.scheme ? address : `${defaultScheme}://${address}`;
    return url.replace(/\/+$/, '');
  });
  return [...new Set(urls)];
}
