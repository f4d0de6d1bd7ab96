package io.kvorum.cli.transfer;

import java.util.List;

/** What stands at one place of a file that somebody imports. */
public sealed interface Item {
    /** Its line, counted from 1; the first of several. */
    long line();

    /**
     * A key with its value.
     *
     * @param puts what writes it, each an object as {@code POST /kv} takes it: one, or one for each sibling
     */
    record Entry(long line, String key, List<String> puts) implements Item {
        public Entry {
            puts = List.copyOf(puts);
        }
    }

    /**
     * Something that cannot be taken.
     *
     * @param key null when it has none that can be read
     * @param reason goes on after "line 7: "
     */
    record Refused(long line, String key, String reason) implements Item {
        /** No node takes a longer key, and a cell that swallowed the rest of its file must not fill the screen. */
        private static final int LONGEST_KEY = 1024;

        Refused(long line, String reason) {
            this(line, null, reason);
        }

        /** The key, if there is one, and the reason. */
        String description() {
            if (key == null) {
                return reason;
            }
            boolean isCut = key.codePointCount(0, key.length()) > LONGEST_KEY;
            String shown = isCut ? key.substring(0, key.offsetByCodePoints(0, LONGEST_KEY)) + "…" : key;
            return "key " + RawJson.string(shown) + ": " + reason;
        }
    }
}
