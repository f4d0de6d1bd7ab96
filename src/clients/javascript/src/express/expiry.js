// When a session's key expires. Express renews the cookie with every request. The key outlives the
// cookie by a margin, so that a request that changes nothing seldom has to write.

/** @import { Json } from '../errors.js' */

const MAX_MARGIN = 60_000;
/** Nodes refuse a TTL of over 100 years. */
const MAX_TTL = 36_500 * 86_400_000;

/**
 * @param {Json | undefined} cookie
 * @param {number} defaultTtl
 */
export function expiryOptions(cookie, defaultTtl) {
  const { ttl } = lifetime(cookie, defaultTtl);
  return ttl >= 1 ? { ttl } : { expires: new Date(0) };
}

/**
 * Returns whether a write would move the key's expiry by no more than the margin.
 * @param {Date | undefined} expires
 * @param {Json | undefined} cookie
 * @param {number} defaultTtl
 */
export function isExpiryCurrent(expires, cookie, defaultTtl) {
  const { ttl, margin } = lifetime(cookie, defaultTtl);
  return Math.abs(Date.now() + ttl - Number(expires)) <= margin;
}

/**
 * @param {Json | undefined} cookie
 * @param {number} defaultTtl
 */
function lifetime(cookie, defaultTtl) {
  const [remaining, maxAge] = cookie?.expires
    ? [Date.parse(cookie.expires) - Date.now(), Math.max(0, cookie.originalMaxAge ?? 0)]
    : [defaultTtl, defaultTtl];
  const margin = Math.min(MAX_MARGIN, maxAge / 10);
  return { ttl: Math.min(MAX_TTL, remaining + margin), margin };
}
