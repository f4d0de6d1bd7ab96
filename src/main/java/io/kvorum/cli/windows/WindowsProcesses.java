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
    private static final List<String> EXTENSIONS = List.of(".com", ".exe", ".bat", ".cmd");
    private static final Pattern BATCH_FILE = Pattern.compile("(?i).*\\.(bat|cmd)[. ]*");
    private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w.:/\\\\@+*?-]+");

    /** What cmd interprets even between quotes. */
    private static final Pattern UNQUOTABLE = Pattern.compile("[%\r\n]");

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
        String line = call.stream().map(WindowsProcesses::forBatchFile).collect(Collectors.joining(" "));
        if (UNQUOTABLE.matcher(line).find()) {
            throw new IOException("Cannot call the batch file " + program + " with a percent sign or a line break,"
                    + " which cmd would interpret. Put the text in a file or an environment variable");
        }
        return shell(line, Map.of());
    }

    /** Searches as cmd does. Java would try no extension other than {@code .exe}. */
    private static Optional<String> find(String program, String path) {
        Stream<String> directories = new File(program).getParent() == null
                ? Stream.of(path.replace("\"", "").split(";", -1))
                : Stream.empty();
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
