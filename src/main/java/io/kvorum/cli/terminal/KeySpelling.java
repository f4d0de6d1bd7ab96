package io.kvorum.cli.terminal;

import io.kvorum.json.fast.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * How a listing prints a key. A shell, {@code xargs} and {@code read} pass the result on unchanged as one word, and a terminal interprets
 * nothing in it.
 *
 * <p>Most keys are printed literally. Any other is printed as {@code --key=} followed by its percent-encoding. Commands accept this option
 * in place of a key, and no literal key can be mistaken for it.
 */
public final class KeySpelling {
    public static final String OPTION = "--key";

    private static final String ENCODED = OPTION + "=";
    private static final String PLAIN = "%+,-./:=@^_~";
    /** These characters have a special meaning at the start of a word, to commands or to some shells. */
    private static final String NEVER_FIRST = "-=~";

    private static final Pattern CMD_SYNTAX = Pattern.compile("[\"%!^&|<>()\\p{Cntrl}]");

    private KeySpelling() {}

    /** The key as a listing prints it. */
    public static String of(String key) {
        boolean plain = key.codePoints().allMatch(c -> isPlain(c)) && NEVER_FIRST.indexOf(key.charAt(0)) < 0;
        return plain ? key : encoded(key);
    }

    /** The key for a variable of cmd, which runs whatever a variable expands to. It is encoded only if it could become code there. */
    public static String forCmd(String key) {
        return CMD_SYNTAX.matcher(key).find() || key.startsWith(ENCODED)
                ? encoded(key).replace("^", "%5E")
                : key;
    }

    private static String encoded(String key) {
        StringBuilder word = new StringBuilder(ENCODED);
        key.codePoints().forEach(c -> {
            boolean isFirst = word.length() == ENCODED.length();
            if (c != '%' && isPlain(c) && !(isFirst && NEVER_FIRST.indexOf(c) >= 0)) {
                word.appendCodePoint(c);
            } else {
                for (byte b : Character.toString(c).getBytes(StandardCharsets.UTF_8)) {
                    word.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
                }
            }
        });
        return word.toString();
    }

    private static boolean isPlain(int c) {
        if (c < 0x80) {
            return Character.isLetterOrDigit(c) || PLAIN.indexOf(c) >= 0;
        }
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SPACE_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }

    /**
     * Parses a key as a listing prints it, whether literal or encoded.
     *
     * @throws IllegalArgumentException if the encoding is invalid
     */
    public static String read(String word) {
        return word.startsWith(ENCODED) ? decode(word.substring(ENCODED.length())) : word;
    }

    /**
     * Decodes the value of {@code --key}.
     *
     * @throws IllegalArgumentException if the encoding is invalid
     */
    public static String decode(String encoded) {
        byte[] raw = encoded.getBytes(StandardCharsets.UTF_8);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(raw.length);
        for (int i = 0; i < raw.length; i++) {
            if (raw[i] != '%') {
                bytes.write(raw[i]);
                continue;
            }
            if (i + 2 >= raw.length || !HexFormat.isHexDigit(raw[i + 1]) || !HexFormat.isHexDigit(raw[i + 2])) {
                throw new IllegalArgumentException("Invalid percent-encoding in \"" + encoded
                        + "\": % must be followed by two hex digits. Write" + " a literal % as %25");
            }
            bytes.write(HexFormat.fromHexDigit(raw[i + 1]) << 4 | HexFormat.fromHexDigit(raw[i + 2]));
            i += 2;
        }
        String key = Utf8.decodeOrNull(bytes.toByteArray());
        if (key == null) {
            throw new IllegalArgumentException("\"" + encoded + "\" does not decode to valid UTF-8");
        }
        return key;
    }
}
