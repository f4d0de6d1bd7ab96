// Monotonic time, waiting and aborting. All durations are milliseconds.

export const now = () => performance.now();

/** @param {string} name @param {unknown} duration */
export function millis(name, duration, least = 1) {
  if (typeof duration === 'number' && duration >= least) return duration;
  throw new RangeError(`${name} must be a number of milliseconds, at least ${least}, got ${duration}`);
}

/**
 * A pause that doubles with each attempt. It is random, so that rivals get out of step.
 * @param {number} attempt @param {number} first @param {number} longest
 */
export const backoff = (attempt, first, longest) => Math.min(longest, first * 2 ** attempt) * (0.5 + Math.random() / 2);

/** @type {WeakMap<AbortSignal, Set<() => void>>} */
const listeners = new WeakMap();

/**
 * Calls the listener when the signal aborts, unless the result was called. Node would warn of many listeners on one signal.
 * @param {AbortSignal | undefined} signal @param {() => void} listener
 */
export function onAbort(signal, listener) {
  if (signal?.aborted) listener();
  if (!signal || signal.aborted) return () => {};
  const all = listeners.get(signal) ?? new Set();
  if (!listeners.has(signal)) signal.addEventListener('abort', () => all.forEach((each) => each()));
  listeners.set(signal, all.add(listener));
  return () => void all.delete(listener);
}

/**
 * A timer, which does not keep the process alive if it runs in the background. The result cancels it.
 * @param {number} delay @param {() => void} then
 */
export function after(delay, then, background = false) {
  const timer = setTimeout(then, Math.max(0, Math.min(Math.ceil(delay), 2 ** 31 - 1)));
  if (background) timer.unref?.();
  return () => clearTimeout(timer);
}

/**
 * Says whether the promise settled within the time. Without a promise, it sleeps. Throws the signal's reason if that aborts first.
 * @param {Promise<unknown> | null} promise @param {number} limit @param {AbortSignal} [signal]
 * @returns {Promise<boolean>}
 */
export async function wait(promise, limit, signal, background = false) {
  /** @type {(() => void)[]} */
  const cleanups = [];
  const settled = await new Promise((resolve) => {
    cleanups.push(after(limit, () => resolve(false), background), onAbort(signal, () => resolve(false)));
    promise?.then(() => resolve(true), () => resolve(true));
  });
  cleanups.forEach((cleanup) => cleanup());
  signal?.throwIfAborted();
  return settled;
}
