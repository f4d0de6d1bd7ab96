package io.kvorum.cli.windows;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Undoes what Java's launcher does to arguments on Windows. It converts them to the system's code page, in which a missing character
 * becomes a similar one or a question mark. It then replaces those with {@code *} or {@code ?} by the names of matching files.
 */
public final class WindowsArguments {
    private static final Pattern ALTERABLE = Pattern.compile("[*?\\P{ASCII}]");

    private WindowsArguments() {}

    /**
     * Takes the arguments from the process's command line. They cannot be counted from its end, because the launcher may have changed
     * their number.
     *
     * @param args what {@code main} received; not empty
     * @param javaCommand the property {@code sun.java.command}: the jar or main class, then the arguments before wildcards were expanded
     * @return empty if the arguments do not begin on the command line, but in an argument file, for example
     */
    public static Optional<List<String>> recover(List<String> args, String commandLine, String javaCommand) {
        List<String> words = split(commandLine);
        for (int i = 2; i < words.size(); i++) {
            String before = words.get(i - 1);
            boolean followsProgram = javaCommand.startsWith(before + " ") && mayBecome(words.get(i), args.get(0));
            boolean followsArgumentFile = before.startsWith("@") && words.get(i).equals(args.get(0));
            if (followsProgram || followsArgumentFile) {
                return Optional.of(words.subList(i, words.size()));
            }
        }
        return Optional.empty();
    }

    private static boolean mayBecome(String typed, String received) {
        Matcher alterable = ALTERABLE.matcher(typed);
        return alterable.find() ? received.startsWith(typed.substring(0, alterable.start())) : received.equals(typed);
    }

    /** Whether arguments that could not be recovered show signs of the launcher's work. A similar character leaves none. */
    public static boolean lookAltered(List<String> args, String javaCommand) {
        return javaCommand.contains("?")
                || (javaCommand.contains("*") && !javaCommand.endsWith(" " + String.join(" ", args)));
    }

    /** Splits by the rules of Microsoft's C runtime, as the launcher does. {@code CommandLineToArgvW} reads doubled quotes differently. */
    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        int at = 0;
        while (at < line.length()) {
            if (isSeparator(line.charAt(at))) {
                at++;
            } else {
                StringBuilder word = new StringBuilder();
                at = readWord(line, at, word);
                words.add(word.toString());
            }
        }
        return words;
    }

    /** Returns the position after the word. */
    private static int readWord(String line, int start, StringBuilder word) {
        boolean quoted = false;
        int backslashes = 0;
        int at = start;
        while (at < line.length() && (quoted || !isSeparator(line.charAt(at)))) {
            char c = line.charAt(at++);
            if (c != '"') {
                word.append(c);
            } else {
                // Only before a quote do backslashes escape: each pair stands for one, and an odd one makes the quote
                // text.
                word.setLength(word.length() - (backslashes + 1) / 2);
                if (backslashes % 2 == 1) {
                    word.append(c);
                } else if (quoted && line.startsWith("\"", at)) {
                    word.append(line.charAt(at++));
                } else {
                    quoted = !quoted;
                }
            }
            backslashes = c == '\\' ? backslashes + 1 : 0;
        }
        return at;
    }

    private static boolean isSeparator(char c) {
        return c == ' ' || c == '\t';
    }
}
