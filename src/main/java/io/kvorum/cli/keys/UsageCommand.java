package io.kvorum.cli.keys;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.Slips;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Figures;
import io.kvorum.cli.terminal.Format;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.cli.terminal.Progress;
import io.kvorum.cli.terminal.TextTable;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.ListOptions;
import io.kvorum.client.RawClient;
import io.kvorum.failure.FailureCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "usage",
        description = "Show which prefixes and keys use the most space, and how full the quotas are.",
        exitCodeList = {
            "0:success, even if there are no keys",
            ExitStatusHelp.REFUSED,
            ExitStatusHelp.USAGE,
            ExitStatusHelp.NO_READ_QUORUM
        },
        footer = {
            "%nSizes include live keys and their values, not counting replicas. Quota usage is measured on the node"
                    + " that responds, and also includes metadata, tombstones and expired values.",
            "%nExamples:",
            "  kvorum usage",
            "  kvorum usage spring-cache: --top 50",
            "  kvorum usage -o json | jq '.directories[0]'"
        })
public final class UsageCommand extends ClientCommand {
    private static final int MAX_TOP = 10_000;

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Include only keys with this prefix.")
    private String prefix = "";

    @Option(
            names = "--delimiter",
            paramLabel = "TEXT",
            description = "Separator used to group keys by prefix (default: both \"/\" and \":\").")
    private String delimiter;

    @Option(names = "--top", paramLabel = "N", description = "Show the N largest prefixes and keys (default 10).")
    private int top = 10;

    @Mixin
    private Format.Choice output;

    public UsageCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        if (top < 1 || top > MAX_TOP) {
            throw usage("--top must be between 1 and " + MAX_TOP + ", got " + top);
        }
        if ("".equals(delimiter)) {
            throw usage("--delimiter must not be empty. Omit the option to split keys at \"/\" and \":\"");
        }
        Usage usage = new Usage(prefix, delimiter == null ? List.of("/", ":") : List.of(delimiter), top);
        askMore((session, client) -> scan(session, client, usage));
        List<JsonObject> quotas = quotas();
        console().println(output.json() ? json(usage, quotas).encodePrettily() : text(usage, quotas));
        if (usage.total().keys() == 0) {
            Slips.patternHint(prefix).ifPresent(console()::tell);
        }
    }

    private void scan(CommandSession session, KvClient client, Usage usage) {
        ListOptions options = ListOptions.of(prefix).timeout(target().timeout());
        try (Progress progress =
                new Progress(console(), keys -> Double.NaN, "Use a longer prefix to scan fewer keys.")) {
            KeyPages.each(session, client, options, true, page -> {
                page.entries().forEach(entry -> usage.add(entry.key(), entry.bytes(), hasTtl(entry)));
                progress.moved(usage.total().keys());
            });
            progress.done();
        }
    }

    private static boolean hasTtl(KeyEntry entry) {
        return entry.timestamp() != null
                ? entry.expires() != null
                : objects(entry.answer(), "siblings").allMatch(sibling -> sibling.containsKey("expires"));
    }

    private static Stream<JsonObject> objects(JsonObject parent, String member) {
        JsonArray array = parent.getJsonArray(member, new JsonArray());
        return IntStream.range(0, array.size()).mapToObj(array::getJsonObject);
    }

    /** The quotas that apply to any key with the prefix. */
    private List<JsonObject> quotas() {
        try {
            JsonObject answer = askRaw(RawClient::quotas);
            return objects(answer, "quotas")
                    .filter(quota -> quota.getString("prefix").startsWith(prefix)
                            || prefix.startsWith(quota.getString("prefix")))
                    .map(quota -> quota.put("node", answer.getString("node")))
                    .toList();
        } catch (KvClientException e) {
            // A proxy may hide the route. Other failures only warn, so that the result of a long scan is not lost.
            if (e.status() != FailureCode.NO_SUCH_ROUTE.status()) {
                console().tell("warning: cannot read the quotas: " + e.detail());
            }
            return List.of();
        }
    }

    private static JsonObject json(Usage usage, List<JsonObject> quotas) {
        return json(usage.total())
                .put(
                        "directories",
                        usage.directories().stream().map(UsageCommand::json).toList())
                .put(
                        "largestKeys",
                        usage.largestKeys().stream()
                                .map(key -> JsonObject.of("key", key.name(), "bytes", key.bytes()))
                                .toList())
                .put("quotas", quotas);
    }

    private static JsonObject json(Usage.Sum sum) {
        return JsonObject.of(
                "prefix",
                sum.name(),
                "keys",
                sum.keys(),
                "bytes",
                sum.bytes(),
                "bytesWithoutTtl",
                sum.bytesWithoutTtl());
    }

    private static String text(Usage usage, List<JsonObject> quotas) {
        TextTable directories = new TextTable("SIZE", "SHARE", "KEYS", "NO-TTL", "PREFIX");
        BiConsumer<Usage.Sum, String> row = (sum, name) -> directories.row(
                Figures.size(sum.bytes()),
                share(sum.bytes(), usage.total().bytes()),
                sum.keys(),
                share(sum.bytesWithoutTtl(), sum.bytes()),
                name);
        usage.directories().forEach(directory -> row.accept(directory, directory.name()));
        if (usage.other().keys() > 0) {
            row.accept(usage.other(), "(other)");
        }
        row.accept(usage.total(), "(total)");

        TextTable keys = new TextTable("SIZE", "KEY");
        usage.largestKeys().forEach(key -> keys.row(Figures.size(key.bytes()), KeySpelling.of(key.name())));
        return directories
                + (usage.total().keys() == 0 ? "" : "\n\n" + keys)
                + (quotas.isEmpty() ? "" : "\n\n" + table(quotas) + notes(quotas));
    }

    private static String notes(List<JsonObject> quotas) {
        return "\n\nUSED differs from SIZE because a quota counts one node's records, with their metadata and tombstones."
                + quotas.stream()
                        .filter(quota -> quota.getBoolean("full", false))
                        .map(quota -> "\nThe quota for " + name(quota)
                                + " is used up, so writes that need more space are rejected.")
                        .collect(Collectors.joining());
    }

    private static String name(JsonObject quota) {
        String prefix = quota.getString("prefix");
        return prefix.isEmpty() ? "all keys" : "prefix \"" + prefix + "\"";
    }

    private static TextTable table(List<JsonObject> quotas) {
        TextTable table = new TextTable("USED", "LIMIT", "FULL", "NODE", "QUOTA");
        for (JsonObject quota : quotas) {
            long used = quota.getLong("usedBytes");
            long limit = quota.getLong("limitBytes");
            String prefix = quota.getString("prefix");
            table.row(
                    Figures.size(used),
                    Figures.size(limit),
                    quota.getBoolean("counting") ? "counting" : share(used, limit),
                    quota.getString("node"),
                    prefix.isEmpty() ? "(all)" : prefix);
        }
        return table;
    }

    private static String share(long part, long whole) {
        return whole == 0 ? null : Math.round(100.0 * part / whole) + "%";
    }
}
