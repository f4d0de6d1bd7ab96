package io.kvorum.cli.windows;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prepares child processes on Windows, where a program gets one line to split, and where only cmd can run a batch file. */
public final class WindowsProcesses {
    /** Holds the call of a batch file. It must not begin with KVORUM_, because a node rejects unknown variables that do. */
    static final String BATCH_CALL = "_KVORUM_BATCH_CALL";

    private static final List<String> EXTENSIONS = List.of(".com", ".exe", ".bat", ".cmd");
    private static final Pattern BATCH_FILE = Pattern.compile("(?i).*\\.(bat|cmd)[. ]*");
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w.:/\\\\@+*?-]+");

    private WindowsProcesses() {}

    /** Runs a line in cmd, without the user's AutoRun commands and without expanding {@code !NAME!}. */
    public static ProcessBuilder shell(String line, Map<String, String> variables) {
        String cmd = Objects.requireNonNullElse(System.getenv("ComSpec"), "cmd.exe");
        // Java passes a quoted argument on as it is, unless a backslash seems to escape the last quote.
        String quoted = "\"" + line + (line.endsWith("\\") ? " \"" : "\"");
        ProcessBuilder builder = new ProcessBuilder(cmd, "/d", "/v:off", "/s", "/c", quoted);
        builder.environment().putAll(variables);
        return builder;
    }

    /**
     * Runs a program or a batch file, so that its arguments arrive as text.
     *
     * @param path the value of {@code PATH}
     * @throws IOException if an argument cannot be passed
     */
    public static ProcessBuilder program(List<String> words, String path) throws IOException {
        String program = find(words.get(0), path).orElse(words.get(0));
        List<String> call =
                Stream.concat(Stream.of(program), words.stream().skip(1)).toList();
        if (!BATCH_FILE.matcher(program).matches()) {
            return new ProcessBuilder(
                    call.stream().map(WindowsProcesses::forProgram).toList());
        }
        if (!new File(program).isFile()) {
            throw new IOException("Cannot find " + program + " in the working directory or on the PATH");
        }
        if (call.stream().anyMatch(word -> word.contains("\n") || word.contains("\r"))) {
            throw new IOException("Cannot pass a line break to the batch file " + program
                    + ". Put the text in a file or an environment variable");
        }
        String line = call.stream().map(WindowsProcesses::forBatchFile).collect(Collectors.joining(" "));
        // Quotes do not protect a percent sign, but cmd does not expand the result of an expansion.
        return shell("%" + BATCH_CALL + "%", Map.of(BATCH_CALL, line));
    }

    /** Searches as cmd does. Java would try no extension other than {@code .exe}. */
    private static Optional<String> find(String program, String path) {
        Stream<String> directories =
                new File(program).getParent() == null ? Stream.of(path.replace("\"", "").split(";", -1)) : Stream.empty();
        boolean hasExtension = EXTENSIONS.stream().anyMatch(program.toLowerCase(Locale.ROOT)::endsWith);
        List<String> endings = hasExtension ? List.of("") : EXTENSIONS;
        return Stream.concat(Stream.of(""), directories)
                .map(directory -> directory.isEmpty() ? program : directory + File.separator + program)
                .flatMap(name -> endings.stream().map(ending -> new File(name + ending)))
                .filter(File::isFile)
                .map(File::getAbsolutePath)
                .findFirst();
    }

    /** Java puts quotes around an argument with spaces, but does not escape those within it. */
    private static String forProgram(String word) {
        return word.replaceAll("(\\\\*)\"", "$1$1\\\\\"");
    }

    /** Doubles each quote, because after {@code \"} cmd would take the rest for unquoted. */
    private static String forBatchFile(String word) {
        return NEEDS_NO_QUOTES.matcher(word).matches()
                ? word
                : "\"" + word.replaceAll("(\\\\+)(?=\"|\\z)", "$1$1").replace("\"", "\"\"") + "\"";
    }
}
