package io.kvorum.request;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.version.Sibling;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The argument of {@code If-Match} or {@code If-None-Match}: a wildcard or a list of entity tags. A value's entity tag is its dot.
 *
 * <p>Contrary to RFC 9110, weak tags match in {@code If-Match}. A proxy that compresses a response weakens its tag, but the tag still
 * identifies exactly one write.
 *
 * @param tags the tags without quotes; empty for the wildcard
 */
public record ETags(List<String> tags) {
    public static final ETags ANY = new ETags(List.of());

    private static final String WILDCARD = "*";
    private static final int MAX_TAGS = 64;
    private static final int MAX_TAG_LENGTH = 128;
    private static final int MAX_QUOTED_CHARS = 200;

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

    /** Whether the value matches. Null, for a key without a value, never does. */
    public boolean matches(Sibling valueOrNull) {
        return valueOrNull != null && (tags.isEmpty() || tags.contains(of(valueOrNull)));
    }

    /**
     * Reads {@code If-Match}. Quotes may be missing, because shells remove them.
     *
     * @throws KvorumException INVALID_REQUEST when the text is malformed or empty
     */
    public static ETags ofIfMatch(String text) {
        return parse("If-Match", text, true);
    }

    /**
     * Parses {@code If-None-Match}. An unquoted tag must be a write's dot, because a word like {@code true} would match nothing and let
     * every write through.
     *
     * @throws KvorumException INVALID_REQUEST if the text is malformed or empty
     */
    public static ETags ofIfNoneMatch(String text) {
        return parse("If-None-Match", text, false);
    }

    private static ETags parse(String name, String text, boolean allowsBareWords) {
        if (text.equals(WILDCARD)) {
            return ANY;
        }
        boolean inQuotes = text.length() > 2 && text.startsWith("\"") && text.endsWith("\"");
        String only = inQuotes ? text.substring(1, text.length() - 1) : text;
        if (isNativeTag(only)) {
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
            } else if (isQuoted || allowsBareWords || tag.equals(WILDCARD)) {
                tags.add(tag);
            } else {
                throw malformed(name, text);
            }
            element.region(element.end(), text.length());
        } while (element.regionStart() < text.length());
        if (!tags.contains(WILDCARD)) {
            return new ETags(tags);
        }
        if (!tags.stream().allMatch(WILDCARD::equals)) {
            throw malformed(name, text);
        }
        return ANY;
    }

    /** A fast check for a single tag in the nodes' own format. Each compare-and-set parses its tag several times, and regexes are slow. */
    private static boolean isNativeTag(String tag) {
        int colon = tag.indexOf(':');
        boolean valid = colon > 0 && colon < tag.length() - 1 && tag.length() <= MAX_TAG_LENGTH;
        for (int i = 0; valid && i < tag.length(); i++) {
            char c = tag.charAt(i);
            boolean isActorChar = (c >= 'a' && c <= 'z') || c == '@' || c == '-' || c == '.';
            valid = i == colon || (c >= '0' && c <= '9') || (i < colon && isActorChar);
        }
        return valid;
    }

    private static KvorumException tooMany(String name) {
        return new KvorumException(
                FailureCode.INVALID_REQUEST, name + " must not list more than " + MAX_TAGS + " ETags");
    }

    private static KvorumException malformed(String name, String text) {
        String found =
                text.length() > MAX_QUOTED_CHARS ? "a malformed value of " + text.length() + " characters" : text;
        return new KvorumException(
                FailureCode.INVALID_REQUEST,
                name + " must be \"*\" or a list of 1 to " + MAX_TAGS
                        + " comma-separated ETags like \"node1@36de369d631f8723:7\", got "
                        + (text.isBlank() ? "an empty value" : found));
    }

    /** Formats the tags as a header value. */
    @Override
    public String toString() {
        return tags.isEmpty() ? WILDCARD : "\"" + String.join("\", \"", tags) + "\"";
    }
}
