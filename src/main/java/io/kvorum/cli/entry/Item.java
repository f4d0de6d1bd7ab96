package io.kvorum.cli.entry;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** One entry of an imported file, valid or not. */
public sealed interface Item {
    /** The line on which the item starts, counted from 1. */
    long line();

    /** The key, or null if none could be read. */
    String key();

    /**
     * A key with its value.
     *
     * @param puts one write for each sibling, as an object that {@code POST /kv} accepts
     */
    record Entry(long line, String key, List<String> puts) implements Item {
        /** However small a write is, it costs a node about as much as this many characters. */
        private static final int MIN_WEIGHT = 1024;

        public Entry {
            puts = List.copyOf(puts);
        }

        public Entry withoutExpired(long nowMillis) {
            List<String> live = new ArrayList<>(puts);
            return live.removeIf(put -> EntryForm.hasExpired(put, nowMillis)) ? new Entry(line, key, live) : this;
        }

        /** Equal siblings become one when they are written. */
        public int distinctValues() {
            return puts.size() == 1 ? 1 : Set.copyOf(puts).size();
        }

        /**
         * Whether the entry is a lock, or the claim of a running {@code once}. Either names a holder of the past, which must not displace
         * today's holder or result.
         */
        public boolean isLease() {
            return puts.stream().anyMatch(put -> isLock(put) || isPendingOnce(put));
        }

        /** Every lock expires, so a permanent value under that prefix is the application's own. */
        private boolean isLock(String put) {
            return key.startsWith("lock:") && RawJson.textOfMember(put, "expires") != null;
        }

        private static boolean isPendingOnce(String put) {
            String value = put.contains("\"once\"") ? EntryForm.valueOrNull(put) : null;
            return value != null && "pending".equals(RawJson.textOfMember(value, "once"));
        }

        /** The cost of writing the entry, in characters. */
        public long weight() {
            long weight = 0;
            for (String put : puts) {
                weight += Math.max(MIN_WEIGHT, put.length());
            }
            return weight;
        }
    }

    /**
     * An entry that cannot be imported.
     *
     * @param key null if none could be read
     * @param reason a clause that follows "line 7: "
     */
    record Refused(long line, String key, String reason) implements Item {
        /** No node takes a longer key, and a cell that swallowed the rest of its file must not fill the screen. */
        private static final int LONGEST_KEY = 1024;

        public Refused(long line, String reason) {
            this(line, null, reason);
        }

        /** The key, if there is one, and the reason. */
        public String description() {
            if (key == null) {
                return reason;
            }
            boolean isCut = key.codePointCount(0, key.length()) > LONGEST_KEY;
            String shown = isCut ? key.substring(0, key.offsetByCodePoints(0, LONGEST_KEY)) + "…" : key;
            return "key " + RawJson.string(shown) + ": " + reason;
        }
    }
}
