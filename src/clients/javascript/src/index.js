// The client of the Kvorum key-value store, for any runtime with fetch. See develop/javascript.md in the manual.
/// <reference lib="esnext.disposable" preserve="true" />

export { DELETE, Kvorum } from './client.js';
export {
  ConditionFailedError, KvorumError, LockHeldError, RejectedError, SiblingsError, UnavailableError, UnknownOutcomeError,
} from './errors.js';
export { FencedLock } from './lock.js';
export { Mirror } from './mirror.js';
export { Entry, Operation, Outcome } from './operations.js';
export { Watch } from './watch.js';

/** @typedef {import('./client.js').Settings} Settings */
/** @typedef {import('./call.js').CallOptions} CallOptions */
/** @typedef {import('./operations.js').ReadOptions} ReadOptions */
/** @typedef {import('./operations.js').WriteOptions} WriteOptions */
/** @typedef {import('./operations.js').ExpiryOptions} ExpiryOptions */
/** @typedef {import('./operations.js').AddOptions} AddOptions */
/** @typedef {import('./client.js').ListOptions} ListOptions */
/** @typedef {import('./lock.js').LockOptions} LockOptions */
/** @typedef {import('./watch.js').WatchOptions} WatchOptions */
/** @typedef {import('./watch.js').WatchEvent} WatchEvent */
/** @typedef {import('./mirror.js').MirrorOptions} MirrorOptions */
/** @typedef {import('./mirror.js').MirrorStatus} MirrorStatus */
