package io.kvorum.cli.backup;

import io.kvorum.cli.command.ClientCommand;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.transfer.ExpiryItems;
import io.kvorum.cli.transfer.FileFormat;
import io.kvorum.cli.transfer.Formats;
import io.kvorum.cli.transfer.ImportOptions;
import io.kvorum.cli.transfer.ImportRun;
import io.kvorum.cli.transfer.ImportRun.Mode;
import io.kvorum.cli.transfer.Items;
import java.nio.charset.Charset;
import java.time.ZoneId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Write the keys of a file. To repeat it does no harm.",
        exitCodeList = {
            "0:all keys were written, but those whose values had ended",
            "1:the file cannot be read, or can be read in two ways; or, with the code not_taken, some entries were"
                    + " refused and the others written",
            ExitStatusHelp.USAGE,
            "5:the cluster took no more writes; some may have arrived. Run it again"
        },
        footer = {
            "%nFormats, told apart by what the file holds, also compressed by gzip:",
            "  records  {\"key\": \"hello\", \"value\": \"world\"}, one a line or in an array",
            "  object   {\"hello\": \"world\", \"answer\": 42}",
            "  list     the output of list --values -o json",
            "  csv      a table with a header that names the columns key and value",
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
    @Parameters(paramLabel = "FILE", description = "What to read; - reads standard input.")
    private String file;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "How the file's text is encoded, if it is neither UTF-8 nor UTF-16.")
    private Charset encoding;

    @Option(
            names = "--format",
            paramLabel = "FORMAT",
            description = "What the file holds, where it can be read in two ways: ${COMPLETION-CANDIDATES}.")
    private FileFormat format;

    @Mixin
    private CsvFlags csv;

    @Option(
            names = "--time-zone",
            paramLabel = "ZONE",
            description = "The zone of expiry times that name none: UTC, +01:00 or Europe/Berlin.")
    private ZoneId zone;

    @Option(
            names = "--ttl-unit",
            paramLabel = "s|ms",
            description = "The unit of a TTL that is a bare number (default s; ms for a column like pttl or ttl_ms).")
    private ExpiryItems.TtlUnit ttlUnit;

    @Option(names = "--partial", description = "Take a list or etcd output that was cut by --limit, or is partial.")
    private boolean partial;

    @Option(names = "--empty-values", description = "Take etcd output that has no values, and store empty ones.")
    private boolean emptyValues;

    public ImportCommand(Console console) {
        super(console);
    }

    @Override
    protected void execute() {
        ImportOptions options = new ImportOptions(encoding, format, csv.options(), partial, emptyValues);
        ExpiryItems.TtlUnit unit = ttlUnit == null && csv.namesTtlInMillis() ? ExpiryItems.TtlUnit.MS : ttlUnit;
        askOften(cluster -> FileFailures.named("Reading", Input.name(file), () -> {
            try (Input input = Input.open(file, console());
                    Items items = new ExpiryItems(Formats.open(input.stream(), options), zone, unit)) {
                ImportRun run = Writing.write(
                        cluster, console(), input, items, Mode.PUT, "The same command again does no harm");
                if (run.foundNothing()) {
                    // No failure, because the export of an empty cluster is an empty file.
                    console()
                            .tell("warning: " + Input.name(file)
                                    + " is empty: it holds no keys. Check the command that made it");
                }
                console().println("imported " + Writing.outcome(run));
            }
        }));
    }
}
