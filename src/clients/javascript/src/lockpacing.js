// When a waiter tries a lock that its watch shows free. The rules and their numbers are those of
// the Java client's LockPacing, which explains them. Clients that differ would not share fairly.

import { now } from './time.js';

const PERIOD = 3000;
const PAUSE = 270;
const LONG_WAIT = 1000;
const MAX_DELAY = 500;
const MAX_PLACES = 64;
const SLOT_IN_WRITES = 1.5;
const HEAD_START = 0.4;
const ADVANCE = 0.9;
const RETREAT = 0.125;
const RECENT = 50;
const TOLERATED_LOSSES = 8;
const BACKOFF_GROWTH = 4;

/** One client's estimate of its place among the waiters for one lock. */
export class LockPacing {
  /** How many holders usually come before this client. */
  #usual = 0;
  /** How many more this wait lets go first. */
  #ahead = 0;
  /** The acquisitions seen in this wait, of which the last may be its own. */
  #acquisitions = 0;
  /** Those of them that have ended, and so were others'. */
  passed = 0;
  /** The number that this client's own acquisition has among them. */
  #own = 1;
  #losses = 0;
  /** Whether this wait follows soon after another that met other clients. */
  #isReturning = false;
  #waitingSince = now();
  #contendedAt = -Infinity;
  /** How long a write takes; 0 before the first. */
  #writeTime = 0;
  #firstReleaseAt = Infinity;
  #lastReleaseAt = -Infinity;
  /** The last release, or the end of the pause if that is later. */
  #openAt = -Infinity;
  /** When this wait may try in spite of the pause. */
  #exemptAt = Infinity;
  /** The period of the last release, and how long the lock was unused in it. */
  #period = 0;
  #unused = 0;
  /** The cluster's clock minus now(). */
  #clockOffset = Date.now() - now();

  /**
   * Begins a wait, and returns the delay of its first attempt.
   * @param {boolean} isFree
   */
  begin(isFree) {
    if (this.#acquisitions > this.#own && now() - this.#waitingSince < LONG_WAIT)
      this.#contendedAt = now();
    this.#own = 1;
    this.#waitingSince = now();
    this.#isReturning = now() - this.#contendedAt < LONG_WAIT;
    if (!this.#isReturning) this.#usual = 0;
    this.#ahead = this.#usual;
    this.#acquisitions = this.passed = this.#losses = 0;
    this.#exemptAt = Infinity;
    if (!this.#isReturning) return 0;
    return this.#delayFrom(isFree ? this.#openAt : Math.max(this.#openAt, now()));
  }

  /** The time until the attempt at a free lock. */
  delay() {
    return this.#delayFrom(this.#openAt);
  }

  /** @param {number} start */
  #delayFrom(start) {
    const slots = this.#ahead + (this.#isReturning ? HEAD_START / (1 + this.#losses) : 0);
    const turn = start + Math.min(slots * this.#slot(), MAX_DELAY);
    return Math.max(0, Math.round(Math.min(turn, this.#exemptAt) - now()));
  }

  #slot() {
    return Math.min(SLOT_IN_WRITES * Math.max(1, this.#writeTime), MAX_DELAY / 10);
  }

  wasJustReleased() {
    return now() - this.#lastReleaseAt < RECENT;
  }

  released() {
    const time = now();
    this.#lastReleaseAt = time;
    this.passed = this.#acquisitions;
    this.#firstReleaseAt = Math.min(this.#firstReleaseAt, time);
    this.#openAt = Math.max(this.#openAt, time);
    if (this.#exemptAt < time) this.#exemptAt = Infinity;
    const period = Math.floor((time + this.#clockOffset) / PERIOD);
    if (period === this.#period) return;
    const isBusy = this.#unused < PAUSE && time - this.#firstReleaseAt >= LONG_WAIT;
    if (isBusy && (this.#isReturning || this.passed > 0)) {
      this.#openAt = time + PAUSE;
      if (time - this.#waitingSince >= LONG_WAIT)
        this.#exemptAt = this.#openAt - (Math.random() * PAUSE) / 2;
    }
    this.#period = period;
    this.#unused = 0;
  }

  acquired() {
    const gap = now() - this.#openAt;
    if (gap < 0) return;
    this.#acquisitions++;
    this.#unused += Math.max(0, gap - 2 * this.#slot());
    this.#ahead = Math.max(0, this.#ahead - Math.max(1, Math.floor(gap / this.#slot())));
  }

  /** @param {number} duration that of the write */
  lost(duration) {
    this.#measure(duration);
    const excess = ++this.#losses - (this.#isReturning ? TOLERATED_LOSSES : 0);
    const places = Math.min(BACKOFF_GROWTH ** excess, MAX_PLACES, MAX_DELAY / this.#slot());
    this.#ahead = Math.floor(Math.random() * places);
  }

  /**
   * @param {number} duration that of the write
   * @param {number} clusterTime its timestamp
   * @param {boolean} wasRefused whether an attempt of this wait found the lock held
   */
  won(duration, clusterTime, wasRefused) {
    this.#measure(duration);
    this.#clockOffset = clusterTime - now();
    if (wasRefused || this.passed > 0) this.#contendedAt = now();
    this.#own = this.passed + 1;
    this.#usual = ADVANCE * Math.min(this.passed, this.#usual + 1 + RETREAT * this.passed);
  }

  /** @param {number} duration */
  #measure(duration) {
    this.#writeTime = this.#writeTime ? Math.min(duration, 1.25 * this.#writeTime) : duration;
  }
}
