package io.kvorum.cli.keys;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Totals the keys under a prefix by directory. Keys arrive in order, so each directory ends before the next begins. Only the largest
 * directories and keys are kept.
 */
final class Usage {
    private static final Comparator<Sum> LARGEST_FIRST =
            Comparator.comparingLong(Sum::bytes).reversed().thenComparing(Sum::name);

    private final String prefix;
    private final List<String> delimiters;
    private final int top;
    private final PriorityQueue<Sum> directories = new PriorityQueue<>(LARGEST_FIRST.reversed());
    private final PriorityQueue<Sum> keys = new PriorityQueue<>(LARGEST_FIRST.reversed());
    private Sum total;
    private Sum open;
    /** The prefix of the directory being totalled; null before the first directory. */
    private String openPrefix;

    /** The totals of a directory or key. Sizes include both keys and values. */
    record Sum(String name, long keys, long bytes, long bytesWithoutTtl) {
        Sum plus(Sum other, int sign) {
            return new Sum(
                    name,
                    keys + sign * other.keys,
                    bytes + sign * other.bytes,
                    bytesWithoutTtl + sign * other.bytesWithoutTtl);
        }

        Sum named(String other) {
            return new Sum(other, keys, bytes, bytesWithoutTtl);
        }
    }

    /** @param top how many directories, and how many keys, are kept */
    Usage(String prefix, List<String> delimiters, int top) {
        this.prefix = prefix;
        this.delimiters = delimiters;
        this.top = top;
        this.total = new Sum(prefix, 0, 0, 0);
    }

    void add(String key, long valueBytes, boolean hasTtl) {
        long bytes = key.getBytes(StandardCharsets.UTF_8).length + valueBytes;
        Sum one = new Sum(key, 1, bytes, hasTtl ? 0 : bytes);
        total = total.plus(one, 1);
        keep(keys, one);
        if (openPrefix != null && key.startsWith(openPrefix)) {
            open = open.plus(one, 1);
            while (!key.startsWith(open.name())) {
                open = open.named(parent(open.name().substring(0, open.name().length() - 1)));
            }
            return;
        }
        int end = firstDirectoryEnd(key);
        if (end >= 0) {
            closeDirectory();
            openPrefix = key.substring(0, end);
            open = one.named(parent(key));
        }
    }

    private int firstDirectoryEnd(String key) {
        return delimiters.stream()
                .filter(delimiter -> key.indexOf(delimiter, prefix.length()) >= 0)
                .mapToInt(delimiter -> key.indexOf(delimiter, prefix.length()) + delimiter.length())
                .min()
                .orElse(-1);
    }

    /** The deepest directory that contains the name. Showing the deepest common directory saves the user one command per level. */
    private String parent(String name) {
        int end = openPrefix.length();
        for (String delimiter : delimiters) {
            int at = name.lastIndexOf(delimiter);
            end = at < 0 ? end : Math.max(end, at + delimiter.length());
        }
        return name.substring(0, end);
    }

    private void closeDirectory() {
        if (openPrefix != null) {
            keep(directories, open);
            openPrefix = null;
        }
    }

    private void keep(PriorityQueue<Sum> largest, Sum candidate) {
        largest.add(candidate);
        if (largest.size() > top) {
            largest.remove();
        }
    }

    Sum total() {
        return total;
    }

    /** The largest directories, in descending order. Call this after the last key. */
    List<Sum> directories() {
        closeDirectory();
        return directories.stream().sorted(LARGEST_FIRST).toList();
    }

    /** The keys in smaller directories, and those in none. */
    Sum other() {
        return directories().stream().reduce(total, (rest, directory) -> rest.plus(directory, -1));
    }

    List<Sum> largestKeys() {
        return keys.stream().sorted(LARGEST_FIRST).toList();
    }
}
