package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@code If-Match} or {@code If-None-Match} names: any value, or those with one of these entity tags. The entity tag of a value is
 * its dot.
 *
 * <p>RFC 9110 lets no weak tag match in {@code If-Match}. Here it does: a proxy that compresses an answer makes its tag weak, and the
 * tag still names exactly one write.
 *
 * @param tags without their quotes; empty for any value
 */
public record ETags(List<String> tags) {
    public static final ETags ANY = new ETags(List.of());

    private static final String STAR = "*";
    private static final int MAX_TAGS = 64;
    private static final int LONGEST_TAG = 128;
    private static final int MAX_SHOWN = 200;

    /** One element of a list with the commas around it. The tag is group 1 if it has quotes, else group 2. */
    private static final Pattern ELEMENT =
            Pattern.compile("[\\s,]*+(?:[Ww]/)?(?:\"([!#-~]{1,128})\"|(\\*|[\\w.@:-]{1,128}))\\s*+(?:,[\\s,]*+|\\z)");

    /** Some proxies append the name of their compression to a tag. */
    private static final Pattern DOT = Pattern.compile("([\\w.@-]++:\\d++)(?:-(?:gzip|deflate|br|zstd))?");

    public ETags {
        tags = List.copyOf(tags);
    }

    /** The entity tag of a value, without quotes. */
    public static String of(Sibling value) {
        return value.dot().toString();
    }

    /** Whether it names this value, which is null when the key has none. */
    public boolean names(Sibling valueOrNull) {
        return valueOrNull != null && (tags.isEmpty() || tags.contains(of(valueOrNull)));
    }

    /**
     * Reads {@code If-Match}. Quotes may be missing, because shells remove them.
     *
     * @throws KvorumException INVALID_REQUEST when the text is malformed or names nothing
     */
    public static ETags ofIfMatch(String text) {
        return parse("If-Match", text, true);
    }

    /**
     * Reads {@code If-None-Match}. Without quotes only a dot is taken for a tag: a word like {@code true} would match no value, and so
     * let every write through.
     *
     * @throws KvorumException INVALID_REQUEST when the text is malformed or names nothing
     */
    public static ETags ofIfNoneMatch(String text) {
        return parse("If-None-Match", text, false);
    }

    private static ETags parse(String name, String text, boolean takesWords) {
        if (text.equals(STAR)) {
            return ANY;
        }
        boolean inQuotes = text.length() > 2 && text.startsWith("\"") && text.endsWith("\"");
        String only = inQuotes ? text.substring(1, text.length() - 1) : text;
        if (isUsual(only)) {
            return new ETags(List.of(only));
        }
        List<String> tags = new ArrayList<>(1);
        Matcher element = ELEMENT.matcher(text);
        do {
            if (!element.lookingAt() || tags.size() == MAX_TAGS) {
                throw tags.size() == MAX_TAGS ? tooMany(name) : malformed(name, text);
            }
            boolean isQuoted = element.group(1) != null;
            String tag = element.group(isQuoted ? 1 : 2);
            Matcher dot = DOT.matcher(tag);
            if (dot.matches()) {
                tags.add(dot.group(1));
            } else if (isQuoted || takesWords || tag.equals(STAR)) {
                tags.add(tag);
            } else {
                throw malformed(name, text);
            }
            element.region(element.end(), text.length());
        } while (element.regionStart() < text.length());
        if (!tags.contains(STAR)) {
            return new ETags(tags);
        }
        if (!tags.stream().allMatch(STAR::equals)) {
            throw malformed(name, text);
        }
        return ANY;
    }

    /** Whether it is one tag as nodes make them. Each compare-and-set reads that several times, and the patterns are slow. */
    private static boolean isUsual(String tag) {
        int colon = tag.indexOf(':');
        boolean usual = colon > 0 && colon < tag.length() - 1 && tag.length() <= LONGEST_TAG;
        for (int i = 0; usual && i < tag.length(); i++) {
            char c = tag.charAt(i);
            boolean ofName = (c >= 'a' && c <= 'z') || c == '@' || c == '-' || c == '.';
            usual = i == colon || (c >= '0' && c <= '9') || (i < colon && ofName);
        }
        return usual;
    }

    private static KvorumException tooMany(String name) {
        return new KvorumException(
                FailureCode.INVALID_REQUEST, name + " must not list more than " + MAX_TAGS + " ETags");
    }

    private static KvorumException malformed(String name, String text) {
        String found = text.length() > MAX_SHOWN ? "a malformed value of " + text.length() + " characters" : text;
        return new KvorumException(
                FailureCode.INVALID_REQUEST,
                name + " must be \"*\" or a list of 1 to " + MAX_TAGS
                        + " comma-separated ETags like \"node1@36de369d631f8723:7\", got "
                        + (text.isBlank() ? "an empty value" : found));
    }

    /** As a header has it. */
    @Override
    public String toString() {
        return tags.isEmpty() ? STAR : "\"" + String.join("\", \"", tags) + "\"";
    }
}
