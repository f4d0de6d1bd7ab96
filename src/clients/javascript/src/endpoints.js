// The addresses of the nodes, and the one rule by which the client judges them. Other modules report
// what they see, and follow the verdicts. ../../failover-cases.json has examples.
//
// 1. An endpoint counts its attempts in a row that failed, were overdue or were given up. While it
//    is sick or unresponsive, its count is at least one.
// 2. Calls take the first endpoint with the lowest count.
// 3. A response below 500 clears the count, if its request was sent after the last failure.
// 4. A node can pass probes while it fails calls. So while another endpoint is healthy, a probe
//    clears the count only after a pause, which doubles if the endpoint fails again soon.

import { now } from './time.js';

const ADDRESS =
  /^(?<scheme>https?:\/\/)?(\[[0-9a-f:.]+]|\w[\w.-]*)(:(?<port>\d{1,5}))?(\/[\w./~%-]*)?$/i;

/** Nodes need about this long to route around an unresponsive peer. */
const MIN_LATENCY_LIMIT = 200;
const INITIAL_BACKOFF = 500;
const MAX_BACKOFF = 30_000;
const BACKOFF_RESET = 5000;
const COMPARED_ENDPOINTS = 2;
const RECONNECT_INTERVAL = 1000;

export class Endpoint {
  /** @type {Endpoint[]} */
  others = [];
  /** Whether a request or a probe got no response, and nothing has arrived since. */
  isUnresponsive = false;
  /** Whether the node has reported itself as sick, or its proxy has failed a probe. */
  isSick = false;
  /** Whether the last background probe got no response. Some proxies never pass one. */
  missesProbes = false;
  /** Whether the probe before a write is an empty batch, because the usual one got no response. */
  probesByBatch = false;
  heardAt = -Infinity;
  overloadedAt = -Infinity;
  #failedAttempts = 0;
  /** Whether the count holds more than attempts that were given up before they were late. */
  #isFailing = false;
  #failedAt = -Infinity;
  #pausedUntil = -Infinity;
  #backoff = INITIAL_BACKOFF;
  #isBeingProbed = false;
  #probedAt = -Infinity;
  #reconnectedAt = -Infinity;
  #averageLatency = 0;

  /** @param {string} url */
  constructor(url) {
    this.url = url;
  }

  /** The count of the rule. */
  get failures() {
    return this.#failedAttempts || Number(this.isSick || this.isUnresponsive);
  }

  /** The time within which the node should respond. */
  get latencyLimit() {
    return Math.max(MIN_LATENCY_LIMIT, 4 * this.#averageLatency);
  }

  get needsRecoveryProbe() {
    return this.failures > 0 && !this.#isPaused();
  }

  /**
   * Whether a call that waits for the other endpoint should move to this one.
   * @param {Endpoint} other
   */
  isBetterThan(other) {
    if (other.isUnresponsive) return !this.isUnresponsive;
    return (other.isSick || other.#isFailing) && this.failures === 0;
  }

  /**
   * Records an attempt that failed, was overdue or was given up. One that was given up early moves
   * no waiting call, because a hedge would make a write start over.
   * @param {number} givenUpAfter how long it had been silent, if it was given up
   */
  recordFailure(givenUpAfter = Infinity) {
    this.#isFailing ||= givenUpAfter >= this.latencyLimit;
    this.#failedAt = now();
    if (this.#failedAttempts++ > 0 || now() < this.#pausedUntil) return;
    const failedAgain = now() < this.#pausedUntil + BACKOFF_RESET;
    this.#backoff = failedAgain ? Math.min(MAX_BACKOFF, 2 * this.#backoff) : INITIAL_BACKOFF;
    this.#pausedUntil = now() + this.#backoff;
  }

  /** Records a connection that was refused, or that broke under a call or a watch. */
  recordDisconnect() {
    this.isUnresponsive = true;
  }

  /** Records that any part of a response has arrived. */
  recordData() {
    this.heardAt = now();
    this.isUnresponsive = false;
  }

  /** @param {{ status: number, saysSick: boolean, sentAt: number, isProbe: boolean }} response */
  recordResponse({ status, saysSick, sentAt, isProbe }) {
    this.recordData();
    // Proxies may refuse probes, but they send a server error only if their node is gone.
    this.isSick = saysSick || (isProbe && status >= 500);
    if (status < 500 && sentAt > this.#failedAt && !(isProbe && this.#isPaused())) {
      this.#failedAttempts = 0;
      this.#isFailing = false;
    }
  }

  /** @param {number} latency */
  recordLatency(latency) {
    // The cap keeps one stall from making long waits seem normal.
    const sample = Math.min(latency, 2 * this.latencyLimit);
    this.#averageLatency += (sample - this.#averageLatency) / 8;
  }

  /**
   * Returns whether a background probe is due, which must then be ended.
   * @param {number} interval the least time between two probes
   */
  beginProbe(interval) {
    if (this.#isBeingProbed || now() - this.#probedAt < interval) return false;
    this.#isBeingProbed = true;
    this.#probedAt = now();
    return true;
  }

  /** @param {{ isAnswered: boolean }} outcome */
  endProbe({ isAnswered }) {
    this.#isBeingProbed = false;
    this.missesProbes = !isAnswered;
    if (isAnswered) this.probesByBatch = false;
    else if (this.heardAt < this.#probedAt) this.isUnresponsive = true;
  }

  /**
   * Returns which endpoints to probe while a request waits for this one. It is unresponsive once
   * another one responds while its own probe is overdue. A slow cluster or client does not cause
   * that, so a frozen node can be left long before its probe times out.
   * @returns {Endpoint[]}
   */
  reviewSilence() {
    const overdueAt = this.#probedAt + this.latencyLimit / 2;
    if (!this.#isBeingProbed || this.heardAt >= this.#probedAt || now() <= overdueAt) return [this];
    if (this.others.some(({ heardAt }) => heardAt > overdueAt)) this.isUnresponsive = true;
    return [...this.others].sort((a, b) => a.failures - b.failures).slice(0, COMPARED_ENDPOINTS);
  }

  /**
   * Returns whether to close a connection that was late or led to a failing node, so that a load
   * balancer chooses again. A client closes only one a second, because a deadline that is too short
   * for any node would otherwise cost a connection per call.
   */
  tryReconnect() {
    if ([this, ...this.others].some((each) => now() - each.#reconnectedAt < RECONNECT_INTERVAL))
      return false;
    this.#reconnectedAt = now();
    return true;
  }

  #isPaused() {
    return now() < this.#pausedUntil && this.others.some(({ failures }) => failures === 0);
  }
}

/**
 * Decides when a watch leaves its endpoint. It ignores the counts, or each cancelled call would move
 * it. A watch that began at an endpoint in trouble has found no better one, and tolerates that
 * trouble for as long as it lasts.
 *
 * Until it is synced, it stays through pauses that are shorter than a probe's timeout. A node that
 * loads a large prefix has such pauses, and the next node would have to start over.
 */
export class WatchHealth {
  #endpoint;
  #toleratesSickness;
  #toleratesMissedProbes;
  #hasSynced = false;

  /** @param {Endpoint} endpoint */
  constructor(endpoint) {
    this.#endpoint = endpoint;
    this.#toleratesSickness = endpoint.isSick;
    this.#toleratesMissedProbes = endpoint.missesProbes;
  }

  recordSync() {
    this.#hasSynced = true;
  }

  /** @param {{ isOpen: boolean }} watch whether its response has begun */
  shouldLeave({ isOpen }) {
    const { isSick, isUnresponsive, missesProbes, others } = this.#endpoint;
    this.#toleratesSickness &&= isSick;
    this.#toleratesMissedProbes &&= missesProbes;
    const responsive = others.filter((other) => !other.isUnresponsive);
    if (isUnresponsive && !isOpen) return responsive.length > 0;
    if (isUnresponsive && (this.#hasSynced || missesProbes)) return !this.#toleratesMissedProbes;
    return isSick && !this.#toleratesSickness && responsive.some((other) => !other.isSick);
  }
}

/** @param {string[]} urls */
export function createEndpoints(urls) {
  const endpoints = urls.map((url) => new Endpoint(url));
  for (const each of endpoints) each.others = endpoints.filter((other) => other !== each);
  return endpoints;
}

/**
 * Returns the first of the endpoints with the lowest count.
 * @param {Endpoint[]} endpoints
 */
export function healthiest(endpoints) {
  return endpoints.reduce((best, other) => (other.failures < best.failures ? other : best));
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
