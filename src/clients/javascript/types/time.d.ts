/**
 * Returns a delay that doubles with each attempt. Jitter keeps competing clients out of step.
 * @param {number} attempt
 * @param {{ initial: number, max: number }} limits
 */
export function backoff(attempt: number, { initial, max }: {
    initial: number;
    max: number;
}): number;
/**
 * Starts a timer. Without `ref`, the timer does not keep the process alive.
 * @param {number} delay
 * @param {() => void} callback
 * @returns {() => void} a function that cancels the timer
 */
export function startTimer(delay: number, callback: () => void, { ref }?: {
    ref?: boolean | undefined;
}): () => void;
/**
 * Calls the listener once the signal has aborted. All listeners of a signal share one event
 * listener, because Node warns about more than ten.
 * @param {AbortSignal | undefined} signal
 * @param {() => void} listener
 * @returns {() => void} a function that removes the listener
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void;
/**
 * Runs the work with a signal that aborts when any of the given ones does. Unlike
 * AbortSignal.any(), this leaves nothing behind on a long-lived signal.
 * @template T
 * @param {(AbortSignal | undefined)[]} signals
 * @param {(signal: AbortSignal) => Promise<T>} work
 */
export function withAnySignal<T>(signals: (AbortSignal | undefined)[], work: (signal: AbortSignal) => Promise<T>): Promise<T>;
/**
 * Returns whether the promise settled in time. Throws the signal's reason after an abort.
 * @param {Promise<unknown> | null} promise
 * @param {number} timeout
 * @param {{ signal?: AbortSignal, ref?: boolean }} [options]
 */
export function wait(promise: Promise<unknown> | null, timeout: number, { signal, ref }?: {
    signal?: AbortSignal;
    ref?: boolean;
}): Promise<boolean>;
/**
 * @param {number} delay
 * @param {{ signal?: AbortSignal, ref?: boolean }} options
 */
export function sleep(delay: number, options: {
    signal?: AbortSignal;
    ref?: boolean;
}): Promise<void>;
export function now(): number;
/** The end of a lease that begins now. Either clock can end it, because now() stops in sleep. */
export class Expiry {
    /** @param {number} duration */
    constructor(duration: number);
    remaining(): number;
    #private;
}
/**
 * Stands in for Promise.withResolvers(), which Node 20 lacks.
 * @template [T=void]
 */
export class Deferred<T = void> {
    /** @type {(value: T) => void} */
    resolve: (value: T) => void;
    /** @type {Promise<T>} */
    promise: Promise<T>;
}
