package io.kvorum.cli.keys;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.ReadableOnlyOption;
import io.kvorum.cli.command.Slips;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.ListOptions;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = "List keys in byte order, one per line.",
        exitCodeList = {
            "0:the list is complete, even if it is empty",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            "3:the list may be incomplete because too few replicas responded (only with --partial)",
            "5:no node was reachable, or too few replicas responded in time; the list may be truncated"
        },
        footer = {
            "%nKeys that a shell could misread, such as those with spaces or newlines, are printed percent-encoded,"
                    + " as in --key=my%%20key. Other commands accept this form in place of the key.",
            "%nExamples:",
            "  kvorum list",
            "  kvorum list user: --long",
            "  kvorum list photos/ --delimiter /",
            "  kvorum list user: --limit 100 --after user:1041",
            "  kvorum list user: --values -o json | jq .keys",
            "  kvorum list user: | xargs -n 1 kvorum get"
        })
public final class ListCommand extends ClientCommand {
    @Mixin
    private PrefixArgument prefixArgument;

    @Option(
            names = {"-l", "--long"},
            description = "Print a table of key, size, content type, modification time and expiry.")
    private boolean isLong;

    @Option(
            names = "--types",
            description = "Like --long, but show \"text\" or \"json\" for values without a content type. This reads the"
                    + " values.")
    private boolean types;

    @Option(names = "--values", description = "Print the values as well.")
    private boolean values;

    @Option(
            names = "--delimiter",
            paramLabel = "TEXT",
            description = "Treat TEXT as a directory separator, and list only the keys and directories directly"
                    + " under PREFIX.")
    private String delimiter;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys to print.")
    private Integer limit;

    @Option(
            names = "--from",
            paramLabel = "KEY",
            description = "Start at this key (inclusive). Give the key as \"kvorum list\" prints it.")
    private String from;

    @Option(
            names = "--after",
            paramLabel = "KEY",
            description = "Start after this key. Give the key as \"kvorum list\" prints it.")
    private String after;

    @Option(names = "--partial", description = "If too few replicas respond, print a partial list instead of failing.")
    private boolean partial;

    @Mixin
    private ReadableOnlyOption readableOnly;

    @Mixin
    private Format.Choice output;

    private boolean foundKeys;
    private boolean incomplete;

    public ListCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        String prefix = prefixArgument.value(this::usage).orElse("");
        if (limit != null && limit < 1) {
            throw usage("--limit must be at least 1, got " + limit);
        }
        if ("".equals(delimiter)) {
            throw usage("--delimiter must not be empty. Specify a separator such as \"/\", or omit the option to list"
                    + " all keys");
        }
        ListOptions options = new ListOptions(
                prefix,
                key(after),
                limit == null ? 0 : limit,
                values || (types && !output.json()),
                target().timeout(),
                delimiter,
                partial,
                key(from));
        KeyPrinter printer = printer();
        askMore((session, client) -> {
            String next = KeyPages.each(session, client, options, readableOnly.isGiven(), page -> {
                List<KeyEntry> entries = page.entriesAndPrefixes();
                foundKeys |= !entries.isEmpty();
                incomplete |= page.incomplete();
                print(printer.lines(entries));
            });
            print(printer.end(next, incomplete));
        });
        if (incomplete) {
            throw CliException.incompleteList();
        }
        if (!foundKeys && after == null && from == null) {
            Slips.patternHint(prefix).ifPresent(console()::tell);
        }
    }

    private KeyPrinter printer() {
        if (output.json()) {
            return new KeyPrinter.Document(delimiter != null);
        }
        if (isLong || types) {
            return new KeyPrinter.Columns(values, types);
        }
        return values ? KeyPrinter.values() : KeyPrinter.keys();
    }

    private void print(List<String> lines) {
        if (!lines.isEmpty()) {
            console().println(String.join("\n", lines));
        }
    }

    private String key(String spelt) {
        try {
            return spelt == null ? null : KeySpelling.read(spelt);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
    }
}
