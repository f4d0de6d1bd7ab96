package io.kvorum.text;

import java.util.Collection;
import java.util.List;

/** Formats a list for use in an English sentence. */
public final class ListFormat {
    private ListFormat() {}

    /** Returns "a", "a and b" or "a, b and c"; empty when there are no items. */
    public static String format(Collection<String> items) {
        List<String> all = List.copyOf(items);
        int last = all.size() - 1;
        return last < 1 ? String.join("", all) : String.join(", ", all.subList(0, last)) + " and " + all.get(last);
    }
}
