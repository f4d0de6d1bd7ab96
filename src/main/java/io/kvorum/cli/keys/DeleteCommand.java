package io.kvorum.cli.keys;

import io.kvorum.cli.backup.KeyImport;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.KeyArgument;
import io.kvorum.cli.command.ReadableOnlyOption;
import io.kvorum.cli.command.Slips;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.DeleteResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.ListOptions;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = "Delete keys. Deleting a missing key is not an error.",
        exitCodeList = {
            "0:the keys were deleted, or did not exist",
            "1:the node rejected the request, or you declined the confirmation prompt",
            ExitStatusHelp.USAGE,
            "4:the --if-match condition failed, the cluster must be upgraded to support this request, or --server"
                    + " names nodes of different clusters",
            "5:the cluster is unavailable, or the outcome is unknown; some keys may have been deleted"
        },
        footer = {
            "%nExamples:",
            "  kvorum delete hello",
            "  kvorum delete hello --w all -o json",
            "  kvorum delete hello --if-match node1@36de369d631f8723:7",
            "  kvorum delete --prefix user:",
            "  kvorum list user: | grep old | xargs kvorum delete",
            "  kvorum delete -- -key-that-begins-with-a-dash"
        })
public final class DeleteCommand extends ClientCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key (any UTF-8 text).")
    private String first;

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "KEY", description = "Additional keys to delete.")
    private List<String> others = List.of();

    @Option(names = KeySpelling.OPTION, paramLabel = "ENCODED", description = KeyArgument.ENCODED)
    private List<String> encoded = List.of();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Delete all keys with this prefix.")
    private String prefix;

    @Option(names = "--all", description = "Delete all keys.")
    private boolean all;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(
            names = "--context",
            paramLabel = "TOKEN",
            description = "Delete only the versions returned by an earlier read. TOKEN is the \"context\" field in"
                    + " the output of \"kvorum get -o json\".")
    private String context;

    @Option(
            names = "--if-match",
            paramLabel = "ETAG",
            description = "Delete only if the value has this ETag (see \"kvorum get -o etag\"); otherwise exit with"
                    + " status 4.")
    private String ifMatch;

    @Option(names = "--w", paramLabel = "W", description = "Write quorum: a number, \"one\", \"quorum\" or \"all\".")
    private String w;

    @Mixin
    private ReadableOnlyOption readableOnly;

    @Mixin
    private Format.Choice output;

    public DeleteCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        List<String> keys = keys();
        DeleteOptions options =
                matching(new DeleteOptions(quorum(w), target().timeout(), context), DeleteOptions::ifMatch, ifMatch);
        check(keys);
        if (keys.size() == 1) {
            deleteOne(keys.get(0), options);
        } else {
            deleteMany(keys, options);
        }
    }

    private List<String> keys() {
        List<String> keys = new ArrayList<>(
                Stream.concat(Stream.ofNullable(first), others.stream()).toList());
        for (String key : encoded) {
            keys.add(KeyArgument.decoded(key, this::usage));
        }
        return keys;
    }

    /** Validates the selection, so that an unset variable in a script cannot delete everything. */
    private void check(List<String> keys) {
        if ((keys.isEmpty() ? 0 : 1) + (prefix == null ? 0 : 1) + (all ? 1 : 0) != 1) {
            throw usage("Specify exactly one of KEY, --prefix or --all");
        }
        if (prefix != null && prefix.isEmpty()) {
            throw usage("--prefix is empty; use --all to delete all keys");
        }
        if (context != null && keys.size() != 1) {
            throw usage("--context requires a single key");
        }
        if (ifMatch != null && keys.size() != 1) {
            throw usage("--if-match requires a single key");
        }
        if (keys.isEmpty() && !yes && !console().answered()) {
            throw usage("Cannot ask for confirmation without a terminal; use --yes to delete anyway");
        }
    }

    private void deleteOne(String key, DeleteOptions options) {
        DeleteResult result = askKv(client -> client.delete(key, options));
        console()
                .println(
                        output.json()
                                ? result.answer().encodePrettily()
                                : "deleted" + QuorumText.acknowledged(result.replicas()));
    }

    private void deleteMany(List<String> keys, DeleteOptions options) {
        ask(patient(), (session, servers) -> {
            Deletion deletion = new Deletion(session, servers, options);
            if (!keys.isEmpty()) {
                deletion.delete(keys);
            } else {
                ListOptions list = ListOptions.of(all ? "" : prefix).timeout(target().timeout());
                if (!yes) {
                    ask(KeyCount.of(
                            session, deletion.client(), list.prefix(), readableOnly.isGiven(), new SystemClock()));
                }
                KeyPages.each(
                        session,
                        deletion::client,
                        list,
                        readableOnly.isGiven(),
                        page -> deletion.delete(
                                page.entries().stream().map(KeyEntry::key).toList()));
            }
            long count = deletion.finish();
            console()
                    .println(
                            output.json()
                                    ? new JsonObject().put("deleted", count).encodePrettily()
                                    : "deleted " + KeyImport.formatKeyCount(count));
            if (prefix != null && count == 0) {
                Slips.patternHint(prefix).ifPresent(console()::tell);
            }
            return null;
        });
    }

    private void ask(long count) {
        String keys = KeyImport.formatKeyCount(count) + (all ? "" : " with the prefix \"" + prefix + "\"");
        if (count > 0 && !console().agrees("Delete " + keys + "?")) {
            throw new CliException(Exit.ERROR, "not_confirmed", "Nothing was deleted");
        }
    }
}
