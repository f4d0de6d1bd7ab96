// The queues in which a client's calls wait for each other.

/** A place in a queue, for one member or for several that may run together. */
export class Turn {
  /** @type {Set<object>} */
  members = new Set();
  start = () => {};
  ready = new Promise((resolve) => { this.start = () => resolve(undefined); });

  /** @param {boolean} shared */
  constructor(shared) {
    this.shared = shared;
  }
}

/** A queue for each key, in which the first `width` turns run. */
export class Queues {
  /** @type {Map<string, Turn[]>} */
  #queues = new Map();
  #width;

  constructor(width = 1) {
    this.#width = width;
  }

  /** @param {string} key @param {object} [member] */
  join(key, member = {}, shared = false) {
    const queue = this.#queues.get(key) ?? [];
    this.#queues.set(key, queue);
    if (!(shared && queue.at(-1)?.shared)) queue.push(new Turn(shared));
    const turn = queue[queue.length - 1];
    turn.members.add(member);
    if (queue.length <= this.#width) turn.start();
    const leave = () => {
      if (!turn.members.delete(member) || turn.members.size > 0) return;
      queue.splice(queue.indexOf(turn), 1);
      queue[this.#width - 1]?.start();
      if (queue.length === 0) this.#queues.delete(key);
    };
    return { ready: turn.ready, members: turn.members, leave };
  }
}
