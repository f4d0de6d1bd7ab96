// The client of the Kvorum key-value store, for any runtime with fetch.
/// <reference lib="esnext.disposable" preserve="true" />

export { Kvorum } from './client.js';
export { Entry } from './entry.js';
export {
  ConditionFailedError,
  FingerprintMismatchError,
  InProgressError,
  KvorumError,
  LockHeldError,
  LockLostError,
  RejectedError,
  ResultNotStoredError,
  SiblingsError,
  UnavailableError,
  UnknownOutcomeError,
} from './errors.js';
export { FencedLock } from './lock.js';
export { Mirror } from './mirror.js';
export { Operation, Outcome } from './operations.js';
export { DELETE } from './update.js';
export { Watch } from './watch.js';

/** @typedef {import('./settings.js').Settings} Settings */
/** @typedef {import('./call.js').CallOptions} CallOptions */
/** @typedef {import('./operations.js').ReadOptions} ReadOptions */
/** @typedef {import('./operations.js').WriteOptions} WriteOptions */
/** @typedef {import('./operations.js').ExpiryOptions} ExpiryOptions */
/** @typedef {import('./operations.js').AddOptions} AddOptions */
/** @typedef {import('./operations.js').RateLimitOptions} RateLimitOptions */
/** @typedef {import('./operations.js').RateLimitDecision} RateLimitDecision */
/** @typedef {import('./client.js').ListOptions} ListOptions */
/** @typedef {import('./locks.js').LockOptions} LockOptions */
/** @typedef {import('./once.js').OnceOptions} OnceOptions */
/** @typedef {import('./watch.js').WatchOptions} WatchOptions */
/** @typedef {import('./mirror.js').MirrorStatus} MirrorStatus */
/**
 * @template [T=any]
 * @typedef {import('./watch.js').WatchEvent<T>} WatchEvent
 */
/**
 * @template [T=any]
 * @typedef {import('./mirror.js').MirrorOptions<T>} MirrorOptions
 */
