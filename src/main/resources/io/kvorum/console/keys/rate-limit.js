// A rate limit as the node stores it: when it was written, and as a fraction how many milliseconds its bucket then needed to fill.
import { Countdown } from '../ui/parts.js';
import { h } from '../ui/preact.js';

const STORED = /^{"rateLimit":{"atMs":(\d+),"fullInMs":"(\d+)\/(\d+)"}}$/;

/**
 * When the bucket is full; null when the value is no rate limit.
 * @param {string} text of the value
 */
export function rateLimitState(text) {
  const [, at, ticks, rate] = (STORED.exec(text) ?? []).map(Number);
  // Unlike toISOString, this gives null for what is no time.
  const until = new Date(at + ticks / rate).toJSON();
  return until ? ['whose bucket is full again in ', h(Countdown, { until })] : null;
}
