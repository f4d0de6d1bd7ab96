/// <reference lib="esnext.disposable" preserve="true" />
export { FencedLock } from "./lock.js";
export { Mirror } from "./mirror.js";
export { Watch } from "./watch.js";
export type Settings = import("./client.js").Settings;
export type CallOptions = import("./call.js").CallOptions;
export type ReadOptions = import("./operations.js").ReadOptions;
export type WriteOptions = import("./operations.js").WriteOptions;
export type ExpiryOptions = import("./operations.js").ExpiryOptions;
export type AddOptions = import("./operations.js").AddOptions;
export type ListOptions = import("./client.js").ListOptions;
export type LockOptions = import("./lock.js").LockOptions;
export type WatchOptions = import("./watch.js").WatchOptions;
export type WatchEvent = import("./watch.js").WatchEvent;
export type MirrorOptions = import("./mirror.js").MirrorOptions;
export type MirrorStatus = import("./mirror.js").MirrorStatus;
export { DELETE, Kvorum } from "./client.js";
export { ConditionFailedError, KvorumError, LockHeldError, RejectedError, SiblingsError, UnavailableError, UnknownOutcomeError } from "./errors.js";
export { Entry, Operation, Outcome } from "./operations.js";
