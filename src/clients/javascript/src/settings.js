import { checkFlag, checkLimit, checkOptions, checkType } from './arguments.js';

/**
 * @typedef {object} Settings
 * @property {number} [timeout] the deadline of a call in milliseconds, including failover
 * @property {string | (() => string | Promise<string>)} [token] a token or JWT, or a function that
 *   is asked for it once a second
 * @property {number} [connections] how many requests are sent at once
 * @property {number} [waitQueue] how many further calls are accepted
 * @property {boolean} [retryWrites] whether writes of unknown outcome are repeated
 * @property {number} [maxAnswerBytes] the largest result, page or event
 * @property {import('./transport.js').Fetch} [fetch] sends all requests, and must not repeat any
 * @property {boolean} [direct] in Node, ignore a replaced global fetch or dispatcher
 */

export const SETTINGS = [
  'timeout',
  'token',
  'connections',
  'waitQueue',
  'retryWrites',
  'maxAnswerBytes',
  'fetch',
  'direct',
];
export const DEFAULT_CONNECTIONS = 32;

/**
 * Checks the settings, and fills in their defaults.
 * @param {Settings} settings
 */
export function resolveSettings(settings) {
  const {
    timeout,
    token,
    fetch,
    connections = DEFAULT_CONNECTIONS,
    waitQueue = 10_000,
    retryWrites = true,
    maxAnswerBytes = 128 * 1024 * 1024,
  } = checkOptions(settings, SETTINGS);
  if (!Number.isInteger(connections) || connections < 1) {
    throw new RangeError(`connections must be an integer, at least 1, got ${connections}`);
  }
  if (fetch) checkType('fetch', fetch, 'function');
  return {
    timeout: timeout ?? undefined,
    token,
    fetch,
    connections,
    waitQueue: checkLimit('waitQueue', waitQueue),
    retryWrites: checkFlag('retryWrites', retryWrites),
    maxAnswerBytes: checkLimit('maxAnswerBytes', maxAnswerBytes),
  };
}
