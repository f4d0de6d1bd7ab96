/**
 * A hybrid timestamp as a number: 48 bits of milliseconds, and 16 of a counter.
 * @param {string} timestamp
 */
export function packed(timestamp: string): bigint;
export const REFUSED_ID: string[];
export const MAX_REFUSED_IDS: 3;
export function isUnrepeatable(result: unknown): boolean;
/** The source of one client's ids. Their time is the one that nodes report, carried on by the monotonic clock. */
export class WriteIds {
    knowsTime: boolean;
    name: string;
    queues: Queues;
    fetchResends: boolean;
    /**
     * The node read its clock at some moment since `sentAt`, so the estimate moves only as far as is needed to agree with that.
     * @param {number} clusterMillis @param {number} sentAt
     */
    hear(clusterMillis: number, sentAt: number): void;
    millis(): number;
    /** A timestamp that is later than `past`, and than all earlier ones. */
    tick(past?: bigint): bigint;
    #private;
}
/** One write through all its attempts. It must be ended. A plain write has no condition, and is neither an add nor a take. */
export class Write {
    /** @param {WriteIds} ids @param {{ key: string, plain: boolean }} operation @param {boolean} retry @param {number} deadline */
    constructor(ids: WriteIds, { key, plain }: {
        key: string;
        plain: boolean;
    }, retry: boolean, deadline: number);
    turn: {
        ready: Promise<any>;
        members: Set<object>;
        leave: () => void;
    };
    inDoubt(): boolean;
    canRepeat(): boolean;
    /** The time until the last window closes. */
    delay(): number;
    /**
     * The fields of an attempt that is about to be sent.
     * @param {object} attempt @param {number} window how long a healthy node may take to get to it
     */
    begin(attempt: object, window: number): {
        window?: string | undefined;
        id: string;
        done: string;
        first: true | undefined;
    } | undefined;
    /** @param {object} attempt */
    refused(attempt: object): void;
    /**
     * Returns whether this success ends the write.
     * @param {object} attempt @param {string} timestamp
     */
    succeeded(attempt: object, timestamp: string): boolean;
    /**
     * Returns whether this failure ends the write. Its outcome is then unknown if it is still in doubt.
     * @param {object} attempt @param {import('./errors.js').KvorumError} failure
     */
    failed(attempt: object, failure: import("./errors.js").KvorumError): boolean;
    end(): void;
    #private;
}
import { Queues } from './queues.js';
