/** A place in a queue, for one member or for several that may run together. */
export class Turn {
    /** @param {boolean} shared */
    constructor(shared: boolean);
    /** @type {Set<object>} */
    members: Set<object>;
    start: () => void;
    ready: Promise<any>;
    shared: boolean;
}
/** A queue for each key, in which the first `width` turns run. */
export class Queues {
    constructor(width?: number);
    /** @param {string} key @param {object} [member] */
    join(key: string, member?: object, shared?: boolean): {
        ready: Promise<any>;
        members: Set<object>;
        leave: () => void;
    };
    #private;
}
