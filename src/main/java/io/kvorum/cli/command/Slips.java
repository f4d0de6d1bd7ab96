package io.kvorum.cli.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests corrections for common mistakes, such as commands and flags that belong to other programs. */
public final class Slips {
    private static final Map<String, String> COMMANDS = Map.ofEntries(
            Map.entry("set", "put"),
            Map.entry("write", "put"),
            Map.entry("read", "get"),
            Map.entry("del", "delete"),
            Map.entry("rm", "delete"),
            Map.entry("remove", "delete"),
            Map.entry("incr", "add"),
            Map.entry("getdel", "take"),
            Map.entry("ls", "list"),
            Map.entry("keys", "list"),
            Map.entry("scan", "list"),
            Map.entry("dump", "export"),
            Map.entry("load", "import"),
            Map.entry("start", "server"),
            Map.entry("run", "server"),
            Map.entry("status", "cluster status"),
            Map.entry("nodes", "cluster nodes"),
            Map.entry("join", "cluster join"),
            Map.entry("leave", "cluster leave"));

    private static final List<String> PORT = List.of("--port", "-p");

    private static final Pattern SECRET_FLAG = Pattern.compile(
            "(?i)--?(t|to|tok|toke|([a-z]+-)?token(?!-file$).*|bearer|jwt|auth|authorization|password|secret|api-key)");

    /** The wildcards of shells, redis-cli, regular expressions and SQL. */
    private static final Pattern WILDCARD = Pattern.compile("\\.\\*|[*?\\[]|%$");

    private Slips() {}

    /** A hint for a prefix that matched no keys; empty unless the prefix looks like a pattern. */
    public static Optional<String> patternHint(String prefix) {
        Matcher wildcard = WILDCARD.matcher(prefix);
        if (!wildcard.find()) {
            return Optional.empty();
        }
        // In "app.*" the dot may be the key's own; the shorter prefix finds the keys either way.
        String plain = prefix.substring(0, wildcard.start());
        return Optional.of("No key begins with \"" + prefix + "\". Prefixes are literal, not patterns"
                + (plain.isEmpty() ? "; run \"kvorum list\" without a prefix to see all keys" : meant(plain)));
    }

    /** Whether the arguments include a flag that other programs use for a secret. */
    static boolean passesSecret(String[] args) {
        return Stream.of(args)
                .takeWhile(word -> !word.equals("--"))
                .anyMatch(word -> SECRET_FLAG.matcher(word.split("=", 2)[0]).matches());
    }

    /** A suggestion to append to the error, starting with a semicolon; empty if there is none. */
    static String hint(UnmatchedArgumentException e) {
        CommandLine command = e.getCommandLine();
        List<String> unmatched = e.getUnmatched();
        String[] option = unmatched.get(0).split("=", 2);
        if (PORT.contains(option[0])) {
            String value = option.length > 1 ? option[1] : unmatched.size() > 1 ? unmatched.get(1) : "";
            String port = value.matches("[0-9]{1,5}") ? value : "8081";
            return meant(command.getCommandName().equals("server") ? "--addr :" + port : "--server localhost:" + port);
        }
        if (command.getParent() == null && COMMANDS.containsKey(option[0])) {
            return meant(COMMANDS.get(option[0]));
        }
        // Picocli suggests anything remotely similar, but a mistyped word usually has the right first letter.
        return e.getSuggestions().stream()
                .filter(near -> near.regionMatches(0, option[0], 0, 1))
                .findFirst()
                .map(Slips::meant)
                .orElse("");
    }

    private static String meant(String words) {
        return "; did you mean \"" + words + "\"?";
    }
}
