// Monotonic time, timers and abortable waits. All durations are milliseconds.

const MAX_TIMER_DELAY = 2 ** 31 - 1;

export const now = () => performance.now();

/** The end of a lease that begins now. Either clock can end it, because now() stops in sleep. */
export class Expiry {
  #at;
  #wallAt;

  /** @param {number} duration */
  constructor(duration) {
    this.#at = now() + duration;
    this.#wallAt = Date.now() + duration;
  }

  remaining() {
    return Math.min(this.#at - now(), this.#wallAt - Date.now());
  }
}

/**
 * Returns a delay that doubles with each attempt. Jitter keeps competing clients out of step.
 * @param {number} attempt
 * @param {{ initial: number, max: number }} limits
 */
export function backoff(attempt, { initial, max }) {
  return Math.min(max, initial * 2 ** attempt) * (0.5 + Math.random() / 2);
}

/**
 * Starts a timer. Without `ref`, the timer does not keep the process alive.
 * @param {number} delay
 * @param {() => void} callback
 * @returns {() => void} a function that cancels the timer
 */
export function startTimer(delay, callback, { ref = true } = {}) {
  const timer = setTimeout(callback, Math.max(0, Math.min(Math.ceil(delay), MAX_TIMER_DELAY)));
  if (!ref) timer.unref?.();
  return () => clearTimeout(timer);
}

/**
 * Stands in for Promise.withResolvers(), which Node 20 lacks.
 * @template [T=void]
 */
export class Deferred {
  /** @type {(value: T) => void} */
  resolve = () => {};
  /** @type {Promise<T>} */
  promise = new Promise((resolve) => {
    this.resolve = resolve;
  });
}

/** @type {WeakMap<AbortSignal, Set<() => void>>} */
const abortListeners = new WeakMap();

/**
 * Calls the listener once the signal has aborted. All listeners of a signal share one event
 * listener, because Node warns about more than ten.
 * @param {AbortSignal | undefined} signal
 * @param {() => void} listener
 * @returns {() => void} a function that removes the listener
 */
export function onAbort(signal, listener) {
  if (signal?.aborted) listener();
  if (!signal || signal.aborted) return () => {};
  const listeners = abortListeners.get(signal) ?? new Set();
  if (!abortListeners.has(signal)) {
    abortListeners.set(signal, listeners);
    signal.addEventListener('abort', () => listeners.forEach((notify) => notify()));
  }
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/**
 * Runs the work with a signal that aborts when any of the given ones does. Unlike
 * AbortSignal.any(), this leaves nothing behind on a long-lived signal.
 * @template T
 * @param {(AbortSignal | undefined)[]} signals
 * @param {(signal: AbortSignal) => Promise<T>} work
 */
export async function withAnySignal(signals, work) {
  const controller = new AbortController();
  const cleanups = signals.map((signal) => onAbort(signal, () => controller.abort(signal?.reason)));
  try {
    return await work(controller.signal);
  } finally {
    for (const cleanup of cleanups) cleanup();
  }
}

/**
 * Returns whether the promise settled in time. Throws the signal's reason after an abort.
 * @param {Promise<unknown> | null} promise
 * @param {number} timeout
 * @param {{ signal?: AbortSignal, ref?: boolean }} [options]
 */
export async function wait(promise, timeout, { signal, ref } = {}) {
  /** @type {Deferred<boolean>} */
  const outcome = new Deferred();
  const settle = () => outcome.resolve(true);
  const giveUp = () => outcome.resolve(false);
  const cancelTimer = startTimer(timeout, giveUp, { ref });
  const removeListener = onAbort(signal, giveUp);
  promise?.then(settle, settle);
  const hasSettled = await outcome.promise;
  cancelTimer();
  removeListener();
  signal?.throwIfAborted();
  return hasSettled;
}

/**
 * @param {number} delay
 * @param {{ signal?: AbortSignal, ref?: boolean }} options
 */
export async function sleep(delay, options) {
  await wait(null, delay, options);
}
