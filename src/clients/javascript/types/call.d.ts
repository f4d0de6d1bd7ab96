/** @import { Json, KvorumError } from './errors.js' */
/** @import { Operation } from './operations.js' */
/**
 * @typedef {object} CallOptions
 * @property {number} [timeout] the call's deadline in milliseconds, including failover
 * @property {AbortSignal} [signal] aborts the call
 */
/**
 * How a call or an attempt has ended. A missing key has neither a document nor an error.
 * @typedef {object} Result
 * @property {Json} [document] the node's response
 * @property {string} [text] the document as the node wrote it
 * @property {KvorumError} [error]
 */
/**
 * The queue or batch that a call is in.
 * @typedef {object} Stage
 * @property {number} servedAt when a node last served one of its calls
 * @property {(call: Call) => void} remove is told when the call has ended or left
 * @property {() => UnavailableError | undefined} [describeFailure]
 */
export const CALL_OPTIONS: string[];
/**
 * One operation, or one page of a list. A call passes from its key's queue through an outbox into a
 * batch, and keeps its own deadline, signal and result throughout.
 */
export class Call {
    /**
     * @param {import('./cluster.js').Cluster} cluster
     * @param {object} request
     * @param {Operation} [request.operation]
     * @param {string} [request.path] the page to get, if there is no operation
     * @param {object} [request.part] the part of an explicit batch that the operation belongs to
     * @param {import('./queue.js').QueueTerms} [request.queue] lets an insert wait at a node
     * @param {boolean} [request.ref] false lets the process exit during the call
     * @param {CallOptions} options
     */
    constructor(cluster: import("./cluster.js").Cluster, { operation, path, part, queue, ref }: {
        operation?: Operation | undefined;
        path?: string | undefined;
        part?: object | undefined;
        queue?: import("./queue.js").QueueTerms | undefined;
        ref?: boolean | undefined;
    }, { timeout, signal }: CallOptions);
    isDone: boolean;
    /** Whether the call has yet to join a batch. */
    isQueued: boolean;
    /** Whether a node has sent a result for this call, even if that was a failure. */
    wasAnswered: boolean;
    /** Whether the call has ended for another reason than an outage, a timeout or an abort. */
    wasServed: boolean;
    /**
     * Is called when the call has ended.
     * @type {(() => void) | undefined}
     */
    onDone: (() => void) | undefined;
    /**
     * Is called when an attempt that was sent has met an outage.
     * @type {(() => void) | undefined}
     */
    onFailedAttempt: (() => void) | undefined;
    /**
     * Is set when the call has ended.
     * @type {Result | undefined}
     */
    finalResult: Result | undefined;
    /**
     * That of its outbox, once it has joined one.
     * @type {import('./backlog.js').Backlog | undefined}
     */
    backlog: import("./backlog.js").Backlog | undefined;
    operation: Operation | undefined;
    path: string | undefined;
    queue: import("./queue.js").QueueTerms | undefined;
    ref: boolean;
    /** The part of an explicit batch, or the pipeline, whose request the call shares. */
    part: object | undefined;
    bytes: number;
    write: RetryableWrite | undefined;
    deadline: Deadline;
    /** Never rejects. */
    get result(): Promise<Result>;
    /** @param {Stage} stage */
    moveTo(stage: Stage): void;
    /** Takes a read out of its pipeline's batch, so that it can be sent apart. */
    leavePipeline(): void;
    /**
     * Ends the call if this result of one attempt decides it.
     * @param {{ isSent: boolean }} attempt
     * @param {Result} result
     */
    receive(attempt: {
        isSent: boolean;
    }, result: Result): void;
    /**
     * A call that was sent runs on, because its outcome would otherwise be unknown.
     * @param {KvorumError} error
     */
    refuse(error: KvorumError): void;
    /** Fails the call with a summary of its attempts. */
    giveUp(): void;
    /** @param {Result} result */
    finish(result: Result): void;
    #private;
}
export type CallOptions = {
    /**
     * the call's deadline in milliseconds, including failover
     */
    timeout?: number | undefined;
    /**
     * aborts the call
     */
    signal?: AbortSignal | undefined;
};
/**
 * How a call or an attempt has ended. A missing key has neither a document nor an error.
 */
export type Result = {
    /**
     * the node's response
     */
    document?: Json | undefined;
    /**
     * the document as the node wrote it
     */
    text?: string | undefined;
    error?: KvorumError | undefined;
};
/**
 * The queue or batch that a call is in.
 */
export type Stage = {
    /**
     * when a node last served one of its calls
     */
    servedAt: number;
    /**
     * is told when the call has ended or left
     */
    remove: (call: Call) => void;
    describeFailure?: (() => UnavailableError | undefined) | undefined;
};
import type { Operation } from './operations.js';
import { RetryableWrite } from './writes.js';
import { Deadline } from './deadline.js';
import type { KvorumError } from './errors.js';
import type { Json } from './errors.js';
import { UnavailableError } from './errors.js';
