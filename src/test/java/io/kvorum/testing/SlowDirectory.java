package io.kvorum.testing;

import io.kvorum.json.fast.Utf8;
import java.util.Collection;
import java.util.List;

/** What a list with a delimiter shows, worked out from all keys and with none of the code under test. */
public final class SlowDirectory {
    private SlowDirectory() {}

    /** The keys and prefixes behind {@code after}, which may be null, in their order. */
    public static List<String> names(Collection<String> keys, String prefix, String delimiter, String after) {
        return keys.stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> nameOf(key, prefix, delimiter))
                .filter(name -> after == null || Utf8.compare(name, after) > 0)
                .distinct()
                .sorted(Utf8::compare)
                .toList();
    }

    /** The entry that stands for a key with the prefix: its shortest beginning that adds a delimiter, or else the key. */
    public static String nameOf(String key, String prefix, String delimiter) {
        for (int end = prefix.length() + delimiter.length(); end < key.length(); end++) {
            if (key.substring(0, end).endsWith(delimiter)) {
                return key.substring(0, end);
            }
        }
        return key;
    }
}
