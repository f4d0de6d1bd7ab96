/**
 * Returns the items that were assigned since the last call, and begins to watch them.
 * @param {object} session
 */
export function takeAssigned(session: object): string[];
