import { Exchange } from './exchange.js';
import { now, wait } from './time.js';

/** @import { Endpoint } from './endpoints.js' */

const RECOVERY_INTERVAL = 1000;
const MIN_PROBE_TIMEOUT = 1000;
const COMPARED_ENDPOINTS = 2;

/** Probes endpoints in the background. An idle client sends no probes. */
export class HealthChecks {
  #cluster;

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
   * Is called regularly while a request waits for the endpoint. The endpoint counts as unresponsive
   * once another one responds while its own probe is overdue. A slow cluster or client does not
   * cause that.
   * @param {Endpoint} endpoint
   * @param {number} interval the least time between two probes
   */
  suspect(endpoint, interval) {
    this.#probeIfDue(endpoint, interval);
    const overdueAt = endpoint.probedAt + endpoint.latencyLimit / 2;
    const isUnanswered = endpoint.isBeingProbed && endpoint.respondedAt < endpoint.probedAt;
    if (!isUnanswered || now() <= overdueAt) return;
    const others = this.#cluster.endpoints.filter((other) => other !== endpoint);
    others.sort((a, b) => a.rank - b.rank);
    for (const other of others.slice(0, COMPARED_ENDPOINTS)) {
      this.#probeIfDue(other, interval);
      if (other.respondedAt > overdueAt) endpoint.isUnresponsive = true;
    }
  }

  /**
   * @param {Endpoint} endpoint
   * @param {number} interval
   */
  #probeIfDue(endpoint, interval) {
    if (!endpoint.isBeingProbed && now() - endpoint.probedAt >= interval)
      void this.#probe(endpoint);
  }

  /** @param {Endpoint} endpoint */
  async #probe(endpoint) {
    endpoint.isBeingProbed = true;
    endpoint.probedAt = now();
    const exchange = new Exchange(this.#cluster, endpoint, this.#cluster.signal);
    const timeout = Math.max(MIN_PROBE_TIMEOUT, endpoint.latencyLimit);
    // The exchange itself records a response or a failure in the endpoint.
    const hasEnded = await wait(exchange.probe(), timeout, { ref: false });
    if (!hasEnded) endpoint.isUnresponsive = true;
    exchange.close();
    endpoint.isBeingProbed = false;
  }
}
