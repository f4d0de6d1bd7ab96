import { Exchange } from './exchange.js';
import { now, wait } from './time.js';

/** @import { Endpoint } from './endpoints.js' */

/** How often an endpoint that owes a response is looked at. */
export const REVIEW_INTERVAL = 50;
/** The least time between two probes of such an endpoint. */
export const PROBE_INTERVAL = 250;
const RECOVERY_INTERVAL = 1000;
const MIN_PROBE_TIMEOUT = 1000;
const COMPARED_ENDPOINTS = 2;

/** Probes endpoints in the background. An idle client sends no probes. */
export class HealthChecks {
  #cluster;
  /**
   * The endpoints whose silence has a review scheduled.
   * @type {Set<Endpoint>}
   */
  #monitored = new Set();

  /** @param {import('./cluster.js').Cluster} cluster */
  constructor(cluster) {
    this.#cluster = cluster;
  }

  probeUnhealthy() {
    for (const endpoint of this.#cluster.endpoints) {
      if (endpoint.isUnresponsive || endpoint.isSick) this.#probeIfDue(endpoint, RECOVERY_INTERVAL);
    }
  }

  /**
   * Goes on reviewing an endpoint after its callers have given up, until it responds or counts as
   * unresponsive. No call with a short deadline lives long enough to find that out.
   * @param {Endpoint} endpoint
   */
  monitorSilence(endpoint) {
    const { silentSince, isUnresponsive, latencyLimit } = endpoint;
    if (silentSince === undefined || isUnresponsive || this.#monitored.has(endpoint)) return;
    this.#monitored.add(endpoint);
    this.#cluster.schedule(REVIEW_INTERVAL, () => {
      this.#monitored.delete(endpoint);
      if (endpoint.silentSince !== silentSince) return;
      if (now() - silentSince >= latencyLimit / 2)
        this.suspect(endpoint, PROBE_INTERVAL, { isLenient: true });
      this.monitorSilence(endpoint);
    });
  }

  /**
   * Is called regularly while a request waits for the endpoint. The endpoint counts as unresponsive
   * once another one responds while its own probe is overdue. A slow cluster or client does not
   * cause that.
   * @param {Endpoint} endpoint
   * @param {number} interval the least time between two probes
   */
  suspect(endpoint, interval, { isLenient = false } = {}) {
    this.#probeIfDue(endpoint, interval, { isLenient });
    const overdueAt = endpoint.probedAt + endpoint.latencyLimit / 2;
    const isUnanswered = endpoint.isBeingProbed && endpoint.respondedAt < endpoint.probedAt;
    if (!isUnanswered || now() <= overdueAt) return;
    const others = this.#cluster.endpoints.filter((other) => other !== endpoint);
    others.sort((a, b) => a.rank - b.rank);
    for (const other of others.slice(0, COMPARED_ENDPOINTS)) {
      this.#probeIfDue(other, interval, { isLenient });
      if (other.respondedAt > overdueAt) endpoint.isUnresponsive = true;
    }
  }

  /**
   * @param {Endpoint} endpoint
   * @param {number} interval
   */
  #probeIfDue(endpoint, interval, { isLenient = false } = {}) {
    if (!endpoint.isBeingProbed && now() - endpoint.probedAt >= interval)
      void this.#probe(endpoint, isLenient);
  }

  /**
   * @param {Endpoint} endpoint
   * @param {boolean} isLenient
   */
  async #probe(endpoint, isLenient) {
    endpoint.isBeingProbed = true;
    endpoint.probedAt = now();
    const exchange = new Exchange(this.#cluster, endpoint, this.#cluster.signal);
    exchange.isLenient = isLenient;
    const timeout = Math.max(MIN_PROBE_TIMEOUT, endpoint.latencyLimit);
    // The exchange itself records a response or a failure in the endpoint.
    const hasEnded = await wait(exchange.probe(), timeout, { ref: false });
    if (!hasEnded) endpoint.isUnresponsive = true;
    exchange.close();
    endpoint.isBeingProbed = false;
  }
}
