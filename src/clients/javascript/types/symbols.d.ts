/** The method that adds like add(), and returns the whole entry. */
export const ADD_ENTRY: unique symbol;
