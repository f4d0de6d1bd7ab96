package io.kvorum.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.json.fast.Utf8;
import java.util.ArrayList;
import java.util.List;

/**
 * A caller's permissions. Files and JWT claims write each as a word: {@code read:PREFIX}, {@code write:PREFIX}, {@code monitor} or
 * {@code admin}. The empty prefix means all keys.
 *
 * @param read the prefixes of the keys that may be read and listed, in key order and without overlaps
 * @param write likewise, for the keys that may be written, deleted or given a TTL
 * @param monitor whether the caller may see detailed health, members and metrics
 * @param admin whether the caller may change the members, which includes monitoring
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

    /** Whether the word is a valid right. A prefix must not contain a lone surrogate, because listings compare UTF-8 bytes. */
    public static boolean isOne(String word) {
        boolean isOfKeys = word.startsWith(READ + ":") || word.startsWith(WRITE + ":");
        return word.equals(MONITOR)
                || word.equals(ADMIN)
                || (isOfKeys && UTF_8.newEncoder().canEncode(word));
    }

    /** Parses the rights among these words, and ignores all other words. */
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

    /** These rights as the words that {@link #of} parses. */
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

    /** The prefixes that cover exactly the readable keys under this prefix, in key order. */
    public List<String> readableUnder(String prefix) {
        return mayRead(prefix)
                ? List.of(prefix)
                : read.stream().filter(readable -> readable.startsWith(prefix)).toList();
    }
}
