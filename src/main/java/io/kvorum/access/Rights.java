package io.kvorum.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.json.fast.Utf8;
import java.util.ArrayList;
import java.util.List;

/**
 * What somebody may do. Files and claims write each right as a word: {@code read:PREFIX}, {@code write:PREFIX}, {@code monitor},
 * {@code admin}. The empty prefix stands for all keys.
 *
 * @param read prefixes of the keys that may be read and listed; in the order of keys, and none begins with another
 * @param write prefixes of the keys that may be put, deleted and given an end; likewise
 * @param monitor may see the cluster: health in detail, members, metrics
 * @param admin may change the members, and see them
 */
public record Rights(List<String> read, List<String> write, boolean monitor, boolean admin) {
    public static final String READ = "read";
    public static final String WRITE = "write";
    public static final String MONITOR = "monitor";
    public static final String ADMIN = "admin";

    public static final Rights ALL = new Rights(List.of(""), List.of(""), true, true);
    public static final Rights NONE = new Rights(List.of(), List.of(), false, false);

    public Rights {
        read = outermost(read);
        write = outermost(write);
        monitor |= admin;
    }

    private static List<String> outermost(List<String> prefixes) {
        List<String> kept = new ArrayList<>();
        for (String prefix : prefixes.stream().sorted(Utf8::compare).toList()) {
            if (kept.isEmpty() || !prefix.startsWith(kept.get(kept.size() - 1))) {
                kept.add(prefix);
            }
        }
        return List.copyOf(kept);
    }

    /** Whether the word names a right. Half a character is no prefix: lists go by bytes, and it has none. */
    public static boolean isOne(String word) {
        boolean isOfKeys = word.startsWith(READ + ":") || word.startsWith(WRITE + ":");
        return word.equals(MONITOR)
                || word.equals(ADMIN)
                || (isOfKeys && UTF_8.newEncoder().canEncode(word));
    }

    /** The rights among these words; others give none. */
    public static Rights of(List<String> words) {
        return new Rights(
                prefixes(READ, words), prefixes(WRITE, words), words.contains(MONITOR), words.contains(ADMIN));
    }

    private static List<String> prefixes(String right, List<String> words) {
        return words.stream()
                .filter(word -> word.startsWith(right + ":") && isOne(word))
                .map(word -> word.substring(right.length() + 1))
                .toList();
    }

    /** What {@link #of} reads as these. */
    public List<String> words() {
        List<String> words = new ArrayList<>();
        read.forEach(prefix -> words.add(READ + ":" + prefix));
        write.forEach(prefix -> words.add(WRITE + ":" + prefix));
        if (monitor) {
            words.add(admin ? ADMIN : MONITOR);
        }
        return words;
    }

    public boolean mayRead(String key) {
        return covers(read, key);
    }

    public boolean mayWrite(String key) {
        return covers(write, key);
    }

    private static boolean covers(List<String> prefixes, String key) {
        for (int i = 0; i < prefixes.size(); i++) {
            if (key.startsWith(prefixes.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** The prefixes of just those keys that begin with this one and may be read, in the order of keys. */
    public List<String> readableUnder(String prefix) {
        return mayRead(prefix)
                ? List.of(prefix)
                : read.stream().filter(readable -> readable.startsWith(prefix)).toList();
    }
}
