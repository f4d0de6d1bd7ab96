package io.kvorum.cli.backup;

import io.kvorum.cli.bulk.ImportRun;
import io.kvorum.cli.bulk.ImportRun.Mode;
import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.entry.Items;
import io.kvorum.cli.format.EtcdLeases;
import io.kvorum.cli.format.ExpiryItems;
import io.kvorum.cli.format.FileFormat;
import io.kvorum.cli.format.Formats;
import io.kvorum.cli.format.ImportOptions;
import io.kvorum.cli.terminal.Console;
import io.kvorum.failure.KvorumException;
import java.nio.charset.Charset;
import java.time.ZoneId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Import keys from a file. It is safe to import the same file again.",
        exitCodeList = {
            "0:all keys were written (expired keys are skipped)",
            "1:the file cannot be read or parsed, or some entries were rejected",
            ExitStatusHelp.USAGE,
            "4:--server names nodes of different clusters",
            "5:the cluster became unavailable and the import may be incomplete. Run it again"
        },
        footer = {
            "%nFormats (detected automatically; the file may be gzipped):",
            "  records  {\"key\": \"hello\", \"value\": \"world\"}, one per line or in an array",
            "  object   {\"hello\": \"world\", \"answer\": 42}",
            "  list     the output of kvorum list --values -o json",
            "  csv      a table whose header has the columns \"key\" and \"value\"",
            "  etcd     the output of etcdctl get --prefix \"\" -w json",
            "  consul   the output of consul kv export",
            "%nExamples:",
            "  kvorum import keys.ndjson",
            "  kvorum import prices.csv --key-column article --value-column price",
            "  kvorum import old.csv --encoding windows-1252",
            "  etcdctl get --prefix \"\" -w json | kvorum import -",
            "  consul kv export | kvorum import -"
        })
public final class ImportCommand extends ClientCommand {
    @Parameters(paramLabel = "FILE", description = "Input file, or \"-\" for standard input.")
    private String file;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The file's character encoding, if it is not UTF-8 and has no byte order mark.")
    private Charset encoding;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "Input format (default: auto-detect). One of: ${COMPLETION-CANDIDATES}.")
    private FileFormat format;

    @Mixin
    private CsvFlags csv;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "Time zone to assume if an expiry time has none. Examples: UTC, +01:00, Europe/Berlin.")
    private ZoneId zone;

    @Option(
            names = "--ttl-unit",
            paramLabel = "s|ms",
            description = "Unit for TTLs given as plain numbers. Defaults to s, or to ms if --ttl-column has a name"
                    + " like pttl or ttl_ms.")
    private ExpiryItems.TtlUnit ttlUnit;

    @Option(
            names = "--partial",
            description = "Accept output from \"kvorum list\" or \"etcdctl get\" even if it is incomplete or was cut"
                    + " off by --limit.")
    private boolean partial;

    @Option(
            names = "--empty-values",
            description = "Accept etcd output that contains only keys, and import each key with an empty value.")
    private boolean emptyValues;

    @Option(
            names = "--leases",
            paramLabel = "skip|none|TTL",
            description = "What to do with keys that have an etcd lease: skip them as expired, give them no TTL, or"
                    + " give them a TTL such as 10m.")
    private String leases;

    @Mixin
    private DiscoverOption discover;

    public ImportCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        ImportOptions options = new ImportOptions(encoding, format, csv.options(), partial, emptyValues, leases());
        ExpiryItems.TtlUnit unit = ttlUnit == null && csv.namesTtlInMillis() ? ExpiryItems.TtlUnit.MS : ttlUnit;
        askOften(cluster -> FileFailures.named("Reading", Input.name(file), () -> {
            cluster.requireOneCluster();
            discover.applyTo(cluster, console());
            try (Input input = Input.open(file, console());
                    Items items = new ExpiryItems(Formats.open(input.stream(), options), zone, unit)) {
                ImportRun run = KeyImport.write(
                        cluster, console(), input, items, Mode.PUT, "It is safe to run the same command again");
                if (run.foundNothing()) {
                    // This is not an error, because exporting an empty cluster produces an empty file.
                    console()
                            .tell("warning: " + Input.name(file)
                                    + " contains no keys. Check the command that produced the data");
                }
                console().println("imported " + KeyImport.summary(run, ""));
            }
        }));
    }

    private EtcdLeases leases() {
        try {
            return leases == null ? null : new EtcdLeases(leases);
        } catch (KvorumException e) {
            throw usage("--leases must be skip, none or a TTL such as 10m, got \"" + leases + "\"");
        }
    }
}
