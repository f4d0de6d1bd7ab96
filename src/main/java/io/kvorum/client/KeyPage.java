package io.kvorum.client;

import java.util.List;

/**
 * A part of a list of keys.
 *
 * @param entries in the order of the keys' UTF-8 bytes
 * @param next what {@link ListOptions#after(String)} takes for the page after this one; null when this is the last
 * @param partial whether the account may read only some of the keys with the prefix, so that there may be others
 */
public record KeyPage(List<KeyEntry> entries, String next, boolean partial) {
    public KeyPage {
        entries = List.copyOf(entries);
    }

    /** Of a list that no rights have narrowed. */
    public KeyPage(List<KeyEntry> entries, String next) {
        this(entries, next, false);
    }
}
