package io.kvorum.testing;

import io.kvorum.json.fast.Utf8;
import java.util.Collection;
import java.util.List;

/** A brute-force oracle for listing keys with a delimiter. It shares no listing code with the implementation under test. */
public final class ListingOracle {
    private ListingOracle() {}

    /** Returns the sorted keys and common prefixes that follow {@code after}, or all of them if that is null. */
    public static List<String> names(Collection<String> keys, String prefix, String delimiter, String after) {
        return keys.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> nameOf(key, prefix, delimiter))
                .filter(name -> after == null || Utf8.compare(name, after) > 0)
                .distinct()
                .sorted(Utf8::compare)
                .toList();
    }

    /** Returns the entry under which a key is listed: the key up to and including the first delimiter after the prefix, if any. */
    public static String nameOf(String key, String prefix, String delimiter) {
        for (int end = prefix.length() + delimiter.length(); end < key.length(); end++) {
            if (key.substring(0, end).endsWith(delimiter)) {
                return key.substring(0, end);
            }
        }
        return key;
    }
}
