/** @param {string} name @param {unknown} duration */
export function millis(name: string, duration: unknown, least?: number): number;
/**
 * Calls the listener when the signal aborts, unless the result was called. Node would warn of many listeners on one signal.
 * @param {AbortSignal | undefined} signal @param {() => void} listener
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void;
/**
 * A timer, which does not keep the process alive if it runs in the background. The result cancels it.
 * @param {number} delay @param {() => void} then
 */
export function after(delay: number, then: () => void, background?: boolean): () => void;
/**
 * Says whether the promise settled within the time. Without a promise, it sleeps. Throws the signal's reason if that aborts first.
 * @param {Promise<unknown> | null} promise @param {number} limit @param {AbortSignal} [signal]
 * @returns {Promise<boolean>}
 */
export function wait(promise: Promise<unknown> | null, limit: number, signal?: AbortSignal, background?: boolean): Promise<boolean>;
export function now(): number;
export function backoff(attempt: number, first: number, longest: number): number;
