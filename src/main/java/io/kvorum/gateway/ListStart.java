package io.kvorum.gateway;

import io.kvorum.json.fast.Utf8;
import io.kvorum.request.ListEntry;
import java.util.List;

/**
 * The inclusive lower bound of a list, built on the exclusive cursor that members support. Members are asked for the
 * keys after a string just before the bound, and any keys between the two are dropped. The calls between nodes thus
 * stay the ones that every release understands.
 */
final class ListStart {
    private static final String HIGHEST = Character.toString(Character.MAX_CODE_POINT);

    private ListStart() {}

    /** The cursor for a list with these two bounds, each of which may be null; null to begin at the first key. */
    static String cursor(String from, String after) {
        if (from == null || from.isEmpty() || (after != null && Utf8.compare(after, from) >= 0)) {
            return after;
        }
        String before = justBefore(from);
        return after != null && Utf8.compare(after, before) > 0 ? after : before;
    }

    /**
     * Returns a string that sorts just before the key. Only keys that extend this string, and so contain U+10FFFF, lie
     * between the two. The string keeps all but the key's last character, so it lies in the same subdirectory as a key
     * inside one, and before a subdirectory that the key names.
     */
    private static String justBefore(String key) {
        int last = key.codePointBefore(key.length());
        String head = key.substring(0, key.length() - Character.charCount(last));
        if (last == 0) {
            return head;
        }
        int lower = last == Character.MAX_SURROGATE + 1 ? Character.MIN_SURROGATE - 1 : last - 1;
        return head + Character.toString(lower) + HIGHEST;
    }

    /** Drops the entries of a page that sort before the key. A null key drops nothing. */
    static List<ListEntry> from(String key, List<ListEntry> entries) {
        int first = 0;
        while (key != null
                && first < entries.size()
                && Utf8.compare(entries.get(first).key(), key) < 0) {
            first++;
        }
        return first == 0 ? entries : entries.subList(first, entries.size());
    }
}
