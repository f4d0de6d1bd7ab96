// How the package's other entry points reach what a client does not offer to applications. The
// symbols are global, because each CommonJS bundle has its own copy of this file.

/** The method that adds like add(), and returns the whole entry. */
export const ADD_ENTRY = Symbol.for('kvorum.addEntry');
