// Judges the calls that wait for room in an outbox. All clients run the cases in backlog-cases.json.

/** Calls that join a backlog within this time belong to a burst. */
const BURST = 3000;
/** A backlog has ended, or has met an outage, if it has not moved for this long. */
const STANDSTILL = 2000;
const SMOOTHING = 8;

export class Backlog {
  /** The moving average of the time that calls have taken. */
  latency = 0;
  /** The same for what two calls in a row have taken, which a cold start or one pause cannot raise. */
  #lastingLatency = 0;
  #beganAt = -Infinity;
  #movedAt = -Infinity;

  /**
   * @param {number} took
   * @param {number} latencyBefore the latency when the call was sent
   */
  recordServed(took, latencyBefore) {
    this.latency += (took - this.latency) / SMOOTHING;
    this.#lastingLatency += (Math.min(took, latencyBefore) - this.#lastingLatency) / SMOOTHING;
  }

  /** @param {number} time when a call was served while others waited for room */
  recordMove(time) {
    if (time - this.#movedAt > STANDSTILL) this.#beganAt = time;
    this.#movedAt = time;
  }

  /**
   * A call was served while none waited. The backlog ends if that was so ever since the call was sent.
   * In an overload, refusals may empty the queue too, but not for a whole round trip.
   * @param {number} sentAt
   */
  recordEmpty(sentAt) {
    if (sentAt >= this.#movedAt) this.#movedAt = -Infinity;
  }

  /**
   * A node could not start a call in time. The calls that join from now on belong to no burst.
   * @param {number} time
   */
  recordRefusal(time) {
    this.recordMove(time);
    this.#beganAt = Math.min(this.#beganAt, time - BURST);
  }

  /**
   * A call that left at its last moment would waste a node's work, and end in doubt.
   * @param {number} joinedAt
   * @param {number} left what remains of its timeout
   */
  isTooLate(joinedAt, left) {
    return this.#movedAt > joinedAt && left < 2 * this.#lastingLatency;
  }

  /**
   * Whether a call is held up by an overload, and not by a burst or an outage.
   * @param {number} joinedAt
   * @param {number} time
   */
  isOverload(joinedAt, time) {
    return joinedAt - BURST >= this.#beganAt && time - this.#movedAt <= STANDSTILL;
  }
}
