// How a request's changes to a session apply to a version that another request may have saved.
// All stores run the cases in session-cases.json.

/** @import { Json } from '../errors.js' */

/** Express derives originalMaxAge from two readings of the clock whenever it renews a cookie. */
const MAX_AGE_DRIFT = 100;

/**
 * Applies the items that were assigned, or that differ between `seen` and `own`, to `stored`. A mere
 * renewal of the cookie does not count as a change.
 * @param {{ seen: Json, own: Json, assigned: string[], stored: Json }} versions
 * @returns {{ session: Json, isChanged: boolean }}
 */
export function merge({ seen, own, assigned, stored }) {
  const differing = Object.keys({ ...seen, ...own }).filter(
    (name) => name !== 'cookie' && !isEqual(seen[name], own[name]),
  );
  // Another request's removal may be a logout, which a change in place must not undo.
  const replaced = differing.filter(
    (name) => assigned.includes(name) || !isObject(seen[name]) || !isObject(own[name]),
  );
  const present = [...differing, ...assigned].filter((name) => stored[name] != null);
  const changes = [...replaced, ...present].map((name) => [name, own[name]]);
  const cookie = mergeCookie(seen.cookie, own.cookie, stored.cookie);
  return {
    session: { ...stored, ...Object.fromEntries(changes), cookie },
    isChanged: changes.length > 0 || !hasSameSettings(cookie, stored.cookie),
  };
}

/**
 * A renewal must not undo another request's new lifetime, as after "remember me".
 * @param {Json | undefined} seen
 * @param {Json | undefined} own
 * @param {Json | undefined} stored
 */
function mergeCookie(seen, own, stored) {
  if (!hasSameSettings(own, seen)) return own;
  if (own?.expires === seen?.expires || !hasSameSettings(own, stored)) return stored;
  // Express renews a cookie when it sends the headers, which a stream may have done hours ago.
  const isOvertaken =
    stored?.expires !== seen?.expires && Date.parse(stored?.expires) > Date.parse(own?.expires);
  return isOvertaken ? stored : own;
}

/**
 * @param {Json | undefined} one
 * @param {Json | undefined} other
 */
function hasSameSettings(one, other) {
  const times = { expires: undefined, originalMaxAge: undefined };
  const drift = Math.abs((one?.originalMaxAge ?? 0) - (other?.originalMaxAge ?? 0));
  return drift <= MAX_AGE_DRIFT && isEqual({ ...one, ...times }, { ...other, ...times });
}

/**
 * @param {unknown} one
 * @param {unknown} other
 */
function isEqual(one, other) {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** @param {unknown} value */
function isObject(value) {
  return Object(value) === value;
}
