// Mocks, proxies and tracers hook into the global fetch, and node:http would bypass them. Node has no
// API that tells of them, so whatever is not recognized as its default counts as a hook.

/** Where undici keeps the dispatcher. NODE_USE_ENV_PROXY installs its proxy there too. */
const DISPATCHER = Symbol.for('undici.globalDispatcher.1');
const DISPATCHER_V2 = Symbol.for('undici.globalDispatcher.2');

/** @type {{ fetch?: unknown, dispatcher?: unknown, isHooked: boolean }} */
let last = { isHooked: false };

/** Returns whether the application has replaced the global fetch or its dispatcher. */
export function isFetchHooked() {
  const { fetch } = globalThis;
  if (!fetch) return false;
  let dispatcher = Reflect.get(globalThis, DISPATCHER);
  // Node 26 leaves only an adapter in the old place.
  if (dispatcher?.constructor?.name === 'Dispatcher1Wrapper')
    dispatcher = Reflect.get(globalThis, DISPATCHER_V2);
  if (fetch !== last.fetch || dispatcher !== last.dispatcher) {
    // Next.js wraps fetch in every application, and marks its wrapper for libraries.
    const isReplaced = !isBuiltIn(fetch) && !('__nextPatched' in fetch);
    last = { fetch, dispatcher, isHooked: isReplaced || !isDefault(dispatcher) };
  }
  return last.isHooked;
}

/**
 * Calls the global fetch. Next.js passes an internal request on untouched, and would refuse any
 * other uncached one while it prerenders a page.
 * @type {import('../transport.js').Fetch}
 */
export const hookedFetch = (url, init) =>
  fetch(url, Object.assign(init, { next: { internal: true } }));

/**
 * Goes by the source, because a mock may have been installed before this module was loaded.
 * @param {Function} fetch
 */
function isBuiltIn(fetch) {
  return /internal\/deps\/undici|lazyUndici\(\)/.test(Function.prototype.toString.call(fetch));
}

/**
 * The first use of fetch installs an Agent without options.
 * @param {any} dispatcher
 */
function isDefault(dispatcher) {
  if (!dispatcher) return true;
  const { constructor, dispatch } = dispatcher;
  if (constructor?.name !== 'Agent' || dispatch !== constructor.prototype.dispatch) return false;
  const { options, factory } = Object.fromEntries(
    Object.getOwnPropertySymbols(dispatcher).map((field) => [field.description, dispatcher[field]]),
  );
  if (!options || factory?.name !== 'defaultFactory') return false;
  return Object.values(options).every((value) => value === undefined || value === Infinity);
}
