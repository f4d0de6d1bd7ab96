/** Returns whether the application has replaced the global fetch or its dispatcher. */
export function isFetchHooked(): boolean;
