package io.kvorum.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders and lists node ids for people, so that a message stays short in a large cluster. */
public final class NodeNames {
    /** Orders ids by the value of their numbers, so that node2 comes before node10. */
    public static final Comparator<String> ORDER = NodeNames::compare;

    /** A list names up to this many nodes in full. */
    public static final int MAX_NAMED = 6;

    /** A longer list names only this many. */
    public static final int EXAMPLES = 3;

    private static final Pattern PART = Pattern.compile("[0-9]+|[^0-9]+");

    private NodeNames() {}

    /** Returns "a, b and c", or "a, b, c and 45 more". */
    public static String format(Collection<String> ids) {
        return ids.size() > MAX_NAMED ? join(ids) : ListFormat.format(sorted(ids));
    }

    /** Returns "a, b, c", or "a, b, c and 45 more". */
    public static String join(Collection<String> ids) {
        List<String> sorted = sorted(ids);
        return sorted.size() > MAX_NAMED
                ? String.join(", ", sorted.subList(0, EXAMPLES)) + " and " + (sorted.size() - EXAMPLES) + " more"
                : String.join(", ", sorted);
    }

    private static List<String> sorted(Collection<String> ids) {
        return ids.stream().sorted(ORDER).toList();
    }

    private static int compare(String one, String other) {
        Matcher ours = PART.matcher(one);
        Matcher theirs = PART.matcher(other);
        while (true) {
            boolean hasOurs = ours.find();
            boolean hasTheirs = theirs.find();
            if (!hasOurs || !hasTheirs) {
                // Ids that differ only in leading zeros must not compare as equal.
                return hasOurs == hasTheirs ? one.compareTo(other) : Boolean.compare(hasOurs, hasTheirs);
            }
            int order = compareParts(ours.group(), theirs.group());
            if (order != 0) {
                return order;
            }
        }
    }

    private static int compareParts(String one, String other) {
        if (!isNumber(one) || !isNumber(other)) {
            return one.compareTo(other);
        }
        int width = Math.max(one.length(), other.length());
        return padded(one, width).compareTo(padded(other, width));
    }

    private static boolean isNumber(String part) {
        return part.charAt(0) >= '0' && part.charAt(0) <= '9';
    }

    private static String padded(String digits, int width) {
        return "0".repeat(width - digits.length()) + digits;
    }
}
