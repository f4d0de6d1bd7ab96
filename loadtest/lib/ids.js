// @ts-check
/* global crypto */
// The ids of one user's writes, which follow each other. src/docs/internals/retryable-writes.md explains them.
import { sleep } from 'k6';

// A plain write with a window stays a plain write. With an id alone it would run as a Paxos round, and the load would be another.
const WINDOW_MILLIS = 1000;

const name = crypto.randomUUID();

/** @type {boolean | undefined} undefined until a node has responded */
let takesIds;
// How far the cluster's clock is ahead of this machine's.
let aheadMillis = -Infinity;
// No attempt may begin earlier: ids must differ, and a write must not overlap the window of one that may still be applied.
let notBefore = 0;

export function hasHeardTime() {
  return takesIds !== undefined;
}

/**
 * Takes the time from a node's response. The estimate moves only as far as it must, so a slow response does not set it back.
 * @param {string | undefined} header X-Kvorum-Time
 * @param {number} sentMillis
 */
export function hearTime(header, sentMillis) {
  takesIds = header !== undefined;
  if (takesIds) {
    // Both clocks are rounded down. A time that is ahead by a millisecond would make the node wait.
    const least = Number(header) - Date.now() - 1;
    aheadMillis = Math.max(least, Math.min(aheadMillis, Number(header) - sentMillis));
  }
}

/** One write through all its attempts. */
export class Write {
  /** @param {boolean} isPlain whether it is a put or delete without a condition */
  constructor(isPlain) {
    this.isPlain = isPlain;
    /** @type {number | null} the time in its id; null if it has none */
    this.birth = null;
    this.windowEnd = 0;
    this.isInDoubt = false;
  }

  /** Waits until the next attempt may be sent, and gives its query parameters. */
  nextAttempt() {
    if (!takesIds && !this.isInDoubt) {
      this.birth = null;
      return [];
    }
    const now = Date.now() + aheadMillis;
    // A longer wait means that the cluster's clock was set back.
    const from = notBefore > now && notBefore <= now + 2 * WINDOW_MILLIS ? notBefore : now;
    if (from > now) {
      sleep((from - now) / 1000);
    }
    notBefore = from + 1;
    const birth = this.isInDoubt && this.birth !== null ? this.birth : from;
    this.birth = birth;
    this.windowEnd = this.isPlain ? from + WINDOW_MILLIS : 0;
    return [`id=${birth}-${name}`, `first=${!this.isInDoubt}`, this.isPlain ? `window=${from}-${this.windowEnd}` : `done=${birth - 1}`];
  }

  /** Notes that the latest attempt may have been applied, or may still be. Gives whether the write can be repeated. */
  doubt() {
    this.isInDoubt = true;
    notBefore = Math.max(notBefore, this.windowEnd);
    return this.birth !== null;
  }
}
