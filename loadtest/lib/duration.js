// @ts-check
// How long a run lasts. DURATION is the whole of it, ramps included.
import { text } from './env.js';

/** @type {Record<string, number>} */
const UNIT_MILLIS = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** @param {string} usual the length without DURATION */
export function runMillis(usual) {
  const duration = text('DURATION', usual);
  const millis = millisOf(duration);
  if (!(millis >= 1000)) {
    throw new Error(`DURATION must be a second or more, like 30s or 1h30m, found "${duration}"`);
  }
  return millis;
}

/**
 * The stages, all stretched or shortened by one factor, so that together they last DURATION.
 * @param {{target: number, duration: string}[]} stages
 */
export function fitted(stages) {
  const usual = stages.reduce((sum, stage) => sum + millisOf(stage.duration), 0);
  const factor = runMillis(`${usual}ms`) / usual;
  return stages.map(({ target, duration }) => ({ target, duration: `${Math.round(millisOf(duration) * factor)}ms` }));
}

/**
 * Reads a duration as k6 does, for which a bare number is milliseconds. NaN if it is none.
 * @param {string} duration
 */
function millisOf(duration) {
  const parts = [...duration.matchAll(/(\d*\.?\d+)(ms|s|m|h|d)/g)];
  if (parts.map(([part]) => part).join('') !== duration) {
    return Number(duration);
  }
  return Math.round(parts.reduce((sum, [, count, unit]) => sum + Number(count) * UNIT_MILLIS[unit], 0));
}
