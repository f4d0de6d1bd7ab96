export class Backlog {
    /** The moving average of the time that calls have taken. */
    latency: number;
    /**
     * @param {number} took
     * @param {number} latencyBefore the latency when the call was sent
     */
    recordServed(took: number, latencyBefore: number): void;
    /** @param {number} time when a call was served while others waited for room */
    recordMove(time: number): void;
    /**
     * A call was served while none waited. The backlog ends if that was so ever since the call was sent.
     * In an overload, refusals may empty the queue too, but not for a whole round trip.
     * @param {number} sentAt
     */
    recordEmpty(sentAt: number): void;
    /**
     * A node could not start a call in time. The calls that join from now on belong to no burst.
     * @param {number} time
     */
    recordRefusal(time: number): void;
    /**
     * A call that left at its last moment would waste a node's work, and end in doubt.
     * @param {number} joinedAt
     * @param {number} left what remains of its timeout
     */
    isTooLate(joinedAt: number, left: number): boolean;
    /**
     * Whether a call is held up by an overload, and not by a burst or an outage.
     * @param {number} joinedAt
     * @param {number} time
     */
    isOverload(joinedAt: number, time: number): boolean;
    #private;
}
