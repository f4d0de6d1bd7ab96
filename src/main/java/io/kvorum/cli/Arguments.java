package io.kvorum.cli;

import io.kvorum.cli.command.CliException;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.json.fast.Utf8;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The arguments as they were typed. Java decodes them by the locale: under the C locale, the usual one in a container,
 * {@code put hello wörld} would store replacement characters, and under one of Latin-1 {@code wÃ¶rld}. On Linux the kernel
 * still has the bytes.
 */
final class Arguments {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private Arguments() {}

    /**
     * The arguments of {@code main}, read again as UTF-8 when they are that and the system allows it.
     *
     * @throws CliException when Java could not read one, and nobody else can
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

    /** Two keys with other bytes in the same places would become one. */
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
     * The arguments from a kernel command line: the last ones of it, each ended by a zero byte. Left as they are when the
     * command line is not theirs after all.
     */
    static String[] repaired(String[] args, byte[] commandLine) {
        List<String> all = split(commandLine);
        if (all.size() < args.length) {
            return args;
        }
        String[] typed = all.subList(all.size() - args.length, all.size()).toArray(String[]::new);
        for (int i = 0; i < args.length; i++) {
            // What a locale makes of other bytes is its own affair, but ASCII is the same in all of them.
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
