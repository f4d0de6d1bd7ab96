// Keeps clients that update one key from starving each other, by the same rules as in Java.
//
// A client that loops on a key never leaves it free for a slower rival's read and write. Nor does
// it notice, because losers leave no trace. So the winner pauses, and the loser retries soon. Idle
// time makes up for lost time, so conflicts on a mostly free key cause no pause.

const MAX_KEYS = 1024;
/** A client that leaves the key alone for this long has paused anyway. */
const IDLE_GAP = 50;
/** So much of each gap is not idle time, because a few such clients together keep a key busy. */
const SHORT_GAP = 25;
const MAX_IDLE_CREDIT = 500;
const BUSY_TIME = 200;
const BUSY_WRITES = 4;
const MAX_PAUSE = 1000;
const MAX_RETRY_DELAY = 200;

/** @typedef {{ startedAt: number, endedAt: number }} Span */

/** What one client remembers about its recent updates of one key. */
export class Pacing {
  #winningTime = 0;
  /** Less the idle time, so it is negative while the key is mostly free. */
  #losingTime = 0;
  #writes = 0;
  #lastEndedAt = -Infinity;
  /** The end of the last attempt, or of the pause that it has caused. */
  #idleFrom = -Infinity;
  #pauseUntil = 0;

  /** @param {Span} attempt */
  recordWrite(attempt) {
    const duration = this.#record(attempt);
    this.#winningTime += duration;
    this.#writes++;
    const lost = Math.max(0, this.#losingTime);
    const isContended = lost > 0 || this.#writes >= BUSY_WRITES;
    if (!isContended || this.#winningTime + lost < BUSY_TIME) return;
    const pause = (this.#winningTime / 4 + 4 * lost) * (0.5 + Math.random());
    this.#pauseUntil = attempt.endedAt + Math.min(MAX_PAUSE, pause);
    this.#winningTime = 0;
    this.#losingTime -= lost;
    this.#writes = 0;
  }

  /**
   * Returns the delay before the retry.
   * @param {Span} attempt
   */
  recordConflict(attempt) {
    const duration = this.#record(attempt);
    this.#losingTime += duration;
    this.#idleFrom += MAX_RETRY_DELAY;
    return Math.max(1, Math.random() * Math.min(duration, MAX_RETRY_DELAY));
  }

  /**
   * Returns how long the next attempt has to wait. The pause is too short to fail an update.
   * @param {{ time: number, remaining: number }} update
   */
  takePause({ time, remaining }) {
    const pause = Math.min(this.#pauseUntil - time, remaining / 4);
    this.#pauseUntil = 0;
    if (pause > 0) this.#idleFrom = time + pause;
    return Math.max(0, pause);
  }

  /** @param {Span} attempt */
  #record({ startedAt, endedAt }) {
    if (startedAt - this.#lastEndedAt >= IDLE_GAP) {
      this.#winningTime = 0;
      this.#writes = 0;
    }
    const idleTime = Math.max(0, startedAt - this.#idleFrom - SHORT_GAP);
    this.#losingTime = Math.max(-MAX_IDLE_CREDIT, this.#losingTime - idleTime);
    this.#idleFrom = endedAt;
    this.#lastEndedAt = endedAt;
    return endedAt - startedAt;
  }
}

/** The pacing of the most recently updated keys. */
export class PacingCache {
  /** @type {Map<string, Pacing>} */
  #byKey = new Map();

  /** @param {string} key */
  get(key) {
    const pacing = this.#byKey.get(key) ?? new Pacing();
    this.#byKey.delete(key);
    this.#byKey.set(key, pacing);
    if (this.#byKey.size > MAX_KEYS) {
      const [leastRecent] = this.#byKey.keys();
      this.#byKey.delete(leastRecent);
    }
    return pacing;
  }
}
