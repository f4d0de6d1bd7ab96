/**
 * Applies the items that were assigned, or that differ between `seen` and `own`, to `stored`. A mere
 * renewal of the cookie does not count as a change.
 * @param {{ seen: Json, own: Json, assigned: string[], stored: Json }} versions
 * @returns {{ session: Json, isChanged: boolean }}
 */
export function merge({ seen, own, assigned, stored }: {
    seen: Json;
    own: Json;
    assigned: string[];
    stored: Json;
}): {
    session: Json;
    isChanged: boolean;
};
import type { Json } from '../errors.js';
