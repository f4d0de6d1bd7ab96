// Scenarios and thresholds, shared by every profile.
import { tlsAuth } from './credentials.js';
import { fitted } from './duration.js';
import { number, targets } from './env.js';

// The load in iterations per second that counts as an ordinary day; the other profiles are multiples of it.
export const rate = number('RATE', 1000);

// Thresholds of zero are no matter of load: they hold in every profile.
export function thresholds(overrides = {}) {
  return Object.assign(
    {
      http_req_failed: ['rate<0.01'],
      checks: ['rate>0.999'],
      kvorum_stale_reads: ['count<1'],
      kvorum_wrong_ends: ['count<1'],
      'http_req_duration{op:put}': ['p(95)<250'],
      'http_req_duration{op:get}': ['p(95)<250'],
      'http_req_duration{op:delete}': ['p(95)<250'],
      'http_req_duration{op:list}': ['p(95)<250'],
    },
    overrides,
  );
}

/**
 * @param {string} profile
 * @param {object} scenario
 * @param {Record<string, string[]>} limits
 */
export function options(profile, scenario, limits = thresholds()) {
  return {
    scenarios: { [profile]: Object.assign({ gracefulStop: '10s' }, scenario) },
    // The failover hides a node's 500 from all other thresholds.
    thresholds: { kvorum_internal_errors: ['count<1'], ...limits },
    tags: { profile, targets: String(targets.length) },
    summaryTrendStats: ['avg', 'min', 'med', 'p(90)', 'p(95)', 'p(99)', 'max'],
    discardResponseBodies: false,
    // A soak leaves hundreds of thousands of keys to delete.
    teardownTimeout: '30m',
    tlsAuth,
    userAgent: 'kvorum-loadtest',
  };
}

// An open model: iterations start at the given rate whether or not the servers keep up, as clients do.
export function arrivals(stages, startRate = 0) {
  const peak = stages.reduce((highest, stage) => Math.max(highest, stage.target), startRate);
  return {
    executor: 'ramping-arrival-rate',
    startRate,
    timeUnit: '1s',
    preAllocatedVUs: Math.min(number('VUS', 50), number('MAX_VUS', 1000)),
    maxVUs: number('MAX_VUS', Math.max(100, number('VUS', 50), Math.min(2000, Math.ceil(peak / 5)))),
    stages: fitted(stages),
  };
}
