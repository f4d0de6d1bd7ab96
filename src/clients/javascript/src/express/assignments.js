// Which items a request assigns, even if they keep their values. Accessors notice that. A Proxy
// would too, but structuredClone() refuses one.

import { inspect } from 'node:util';

/**
 * Returns the items that were assigned since the last call, and begins to watch them.
 * @param {object} session
 */
export function takeAssigned(session) {
  const assigned = Object.keys(session).filter(
    (name) => name !== 'cookie' && !Object.getOwnPropertyDescriptor(session, name)?.get,
  );
  for (const name of assigned) watch(session, name);
  Reflect.defineProperty(session, inspect.custom, { value: showValues });
  return assigned;
}

/**
 * An assignment turns the accessor back into a plain property.
 * @param {object} session
 * @param {string} name
 */
function watch(session, name) {
  const current = Reflect.get(session, name);
  Reflect.defineProperty(session, name, {
    get: () => current,
    set(value) {
      // Assigning an item's own object back, as in `cart = cart || []`, is no change.
      if (value === current && Object(value) === value) return;
      Object.defineProperty(session, name, { value, writable: true });
    },
  });
}

/**
 * console.log() would show the accessors.
 * @this {object}
 */
function showValues() {
  return { ...this };
}
