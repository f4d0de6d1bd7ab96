package io.kvorum.cli;

import io.kvorum.cli.command.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import picocli.CommandLine;

/** Allows the options of {@link Target} before the command, as in {@code kvorum --server kv1:8080 get hello}. */
final class LeadingOptions {
    /** Each of these options takes one value. */
    static final Set<String> NAMES =
            Set.of("--server", "--timeout", "--retry-writes", "--cacert", "--cert", "--cert-key", "--token-file");

    private LeadingOptions() {}

    /** The first word after the leading options and their values, or an empty string if there is none. */
    static String firstWordBehind(String[] args) {
        int at = 0;
        while (at < args.length && NAMES.contains(args[at].split("=", 2)[0])) {
            at += args[at].contains("=") ? 1 : 2;
        }
        return at < args.length ? args[at] : "";
    }

    /** Moves the leading options after the command, where the parser expects them. */
    static String[] behindCommand(CommandLine root, String[] args) {
        List<String> words = new ArrayList<>();
        List<String> options = new ArrayList<>();
        CommandLine command = root;
        int at = 0;
        while (at < args.length && !command.getSubcommands().isEmpty()) {
            String[] option = args[at].split("=", 2);
            if (command.getSubcommands().containsKey(args[at])) {
                command = command.getSubcommands().get(args[at]);
                words.add(args[at++]);
            } else if (NAMES.contains(option[0]) && (option.length == 2 || at + 1 < args.length)) {
                options.add(option.length == 2 ? args[at] : args[at] + "=" + args[at + 1]);
                at += option.length == 2 ? 1 : 2;
            } else {
                break;
            }
        }
        // Help needs no connection options. If the command is missing or mistyped, the error should say so.
        if (command.getSubcommands().isEmpty() && !command.getCommandSpec().helpCommand()) {
            words.addAll(options);
        }
        words.addAll(Arrays.asList(args).subList(at, args.length));
        return words.toArray(String[]::new);
    }
}
