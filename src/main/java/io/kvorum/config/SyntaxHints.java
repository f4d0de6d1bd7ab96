package io.kvorum.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains the common mistakes in a typed JSON file, for which the parser only names an unexpected character. */
final class SyntaxHints {
    private static final Pattern STRING = Pattern.compile("\"[^\"]*+\"");
    private static final Pattern COMMENT = Pattern.compile("(//|#).*|/\\*.*?\\*/");
    private static final Pattern CURLY_QUOTE = Pattern.compile("[\u2018-\u201f\u00ab\u00bb]");
    private static final Pattern INVISIBLE = Pattern.compile("[\u00a0\u2000-\u200d\u202f\u2060\u3000\ufeff]");
    private static final Pattern COMMA = Pattern.compile(": *+([0-9]{1,30},[0-9]{1,30}+[A-Za-z%]{0,16}) *+([,}]|$)");
    private static final Pattern WITH_UNIT =
            Pattern.compile(": *+([0-9][0-9.]{0,30}+ ?(?![eE][-+0-9])[A-Za-z%][\\w/]{0,16})");

    /** Longer lines were not typed by hand, and are not worth the time to match. */
    private static final int MAX_LINE = 1_000;

    private SyntaxHints() {}

    /** Returns what is wrong with the line at which the parser stopped, and what to do. */
    static Optional<String> of(String line, String parserMessage) {
        if (parserMessage.contains("character escape")) {
            return Optional.of("a backslash must be doubled, as in \"C:\\\\data\"");
        }
        if (line.length() > MAX_LINE) {
            return Optional.empty();
        }
        String syntax = COMMENT.matcher(STRING.matcher(line).replaceAll("\"\"")).replaceAll("");
        if (CURLY_QUOTE.matcher(syntax).find() || syntax.indexOf('\'') >= 0) {
            return Optional.of("the line has curly or single quotes; replace them with straight double quotes");
        }
        Matcher invisible = INVISIBLE.matcher(syntax);
        if (invisible.find()) {
            return Optional.of("the line has the invisible character U+%04X; replace it with a plain space"
                    .formatted((int) invisible.group().charAt(0)));
        }
        Matcher comma = COMMA.matcher(syntax);
        if (comma.find()) {
            String number = comma.group(1);
            return Optional.of(number + " is ambiguous; write either \"" + number.replace(',', '.') + "\" or \""
                    + number.replace(",", "") + "\"");
        }
        Matcher withUnit = WITH_UNIT.matcher(syntax);
        return withUnit.find()
                ? Optional.of("a value with a unit needs quotes; write \"" + withUnit.group(1) + "\"")
                : Optional.empty();
    }
}
