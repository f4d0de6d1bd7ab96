/**
 * Express responds with an error's status, but a node's 401 or 413 is not the browser's fault.
 * The error is copied, because other calls of the client may have failed with the same object.
 * @param {any} error
 * @returns {never}
 */
export function throwServerError(error) {
  if (!error?.problem) throw error;
  const copy = new error.constructor(error.message, error.problem, { cause: error });
  throw Object.assign(copy, { status: 500 });
}
