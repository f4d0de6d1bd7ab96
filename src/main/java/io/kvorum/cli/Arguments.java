package io.kvorum.cli;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.windows.WindowsArguments;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Recovers the command-line arguments as they were typed. Java decodes them with the locale's charset. Under the C locale, which is usual
 * in containers, {@code put hello wörld} would store replacement characters, and under Latin-1 {@code wÃ¶rld}. On Linux, the kernel still
 * has the original bytes, and on Windows the original text.
 */
final class Arguments {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private Arguments() {}

    /**
     * Decodes the arguments of {@code main} again as UTF-8, if their bytes are available and valid.
     *
     * @throws CliException if an argument is valid neither in the locale's charset nor in UTF-8
     */
    static String[] asTyped(String[] args) {
        try {
            byte[] commandLine = Files.readAllBytes(COMMAND_LINE);
            requireReadable(args, commandLine);
            return repaired(args, commandLine);
        } catch (IOException e) {
            return args;
        }
    }

    /**
     * Takes the arguments of {@code main} from the Windows command line, or warns that this is impossible.
     *
     * @param commandLine empty if it cannot be read
     * @throws CliException if they cannot be recovered, and seem to differ from what was typed
     */
    static String[] asTypedOnWindows(String[] args, String commandLine, String javaCommand, Consumer<String> tell) {
        if (args.length == 0) {
            return args;
        }
        Optional<List<String>> typed = WindowsArguments.recover(List.of(args), commandLine, javaCommand);
        if (typed.isPresent()) {
            return typed.orElseThrow().toArray(String[]::new);
        }
        String cause = commandLine.isEmpty()
                ? "JNA cannot be loaded to read the original. Set -Djna.tmpdir to a writable directory that allows DLLs"
                : "the original is not on the command line. Put all arguments there, after the jar";
        if (WindowsArguments.lookAltered(List.of(args), javaCommand)) {
            throw new CliException(
                    Exit.USAGE,
                    "usage",
                    "Java may have replaced part of an argument with \"?\" or a file name, and " + cause
                            + ". Alternatively, percent-encode keys as in --key=why%3F, and pass values as \"@FILE\"");
        }
        tell.accept("warning: Java alters any argument with characters outside the system's code page, and " + cause);
        return args;
    }

    /** Rejects undecodable arguments, because replacement characters would turn different keys into the same key. */
    static void requireReadable(String[] args, byte[] commandLine) {
        List<String> all = split(commandLine);
        int first = all.size() - args.length;
        for (int i = 0; first >= 0 && i < args.length; i++) {
            if (all.get(first + i) == null && args[i].indexOf('\uFFFD') >= 0) {
                throw new CliException(
                        Exit.USAGE,
                        "usage",
                        "Argument " + (i + 1)
                                + " is not valid UTF-8. Keys must be UTF-8. To pass a binary value, use \"@FILE\" to"
                                + " read a file or \"-\" to read standard input");
            }
        }
    }

    /**
     * Takes the arguments from the end of the kernel's command line, in which a zero byte terminates each one. Returns {@code args}
     * unchanged if the command line does not match them.
     */
    static String[] repaired(String[] args, byte[] commandLine) {
        List<String> all = split(commandLine);
        if (all.size() < args.length) {
            return args;
        }
        String[] typed = all.subList(all.size() - args.length, all.size()).toArray(String[]::new);
        for (int i = 0; i < args.length; i++) {
            // Only ASCII arguments can be compared, because they decode the same in every locale.
            if (typed[i] == null || ((isAscii(typed[i]) || isAscii(args[i])) && !typed[i].equals(args[i]))) {
                return args;
            }
        }
        return typed;
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 0x80);
    }

    /** Null stands for an argument that is not valid UTF-8. */
    private static List<String> split(byte[] commandLine) {
        List<String> arguments = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < commandLine.length; i++) {
            if (commandLine[i] == 0) {
                byte[] argument = Arrays.copyOfRange(commandLine, start, i);
                arguments.add(Utf8.decodeOrNull(argument));
                start = i + 1;
            }
        }
        return arguments;
    }
}
