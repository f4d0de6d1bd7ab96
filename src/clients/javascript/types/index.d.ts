/// <reference lib="esnext.disposable" preserve="true" />
export { FencedLock } from "./lock.js";
export { Mirror } from "./mirror.js";
export { Watch } from "./watch.js";
export type WatchEvent = import("./watch.js").WatchEvent;
export type MirrorStatus = import("./mirror.js").MirrorStatus;
export { DELETE, Kvorum } from "./client.js";
export { ConditionFailedError, KvorumError, LockHeldError, RejectedError, SiblingsError, UnavailableError, UnknownOutcomeError } from "./errors.js";
export { Entry, Operation, Outcome } from "./operations.js";
