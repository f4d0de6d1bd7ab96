package io.kvorum.cli.backup;

import io.kvorum.cli.format.CsvOptions;
import io.kvorum.cli.format.CsvOptions.Column;
import io.kvorum.cli.format.CsvOptions.Spaces;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The CSV options of {@code import}. */
final class CsvFlags {
    @Option(
            names = "--key-column",
            paramLabel = "NAME",
            description = "CSV column containing the keys (default \"key\").")
    private String key;

    @Option(
            names = "--value-column",
            paramLabel = "NAME",
            description = "CSV column containing the values (default \"value\").")
    private String value;

    @Option(names = "--ttl-column", paramLabel = "NAME", description = "CSV column containing the TTLs.")
    private String ttl;

    @Option(names = "--expires-column", paramLabel = "NAME", description = "CSV column containing the expiry times.")
    private String expires;

    @Option(names = "--type-column", paramLabel = "NAME", description = "CSV column containing the content types.")
    private String type;

    @Option(names = "--ignore-column", paramLabel = "NAME", description = "Skip this CSV column. Can be repeated.")
    private List<String> ignored = new ArrayList<>();

    @Option(
            names = "--spaces",
            paramLabel = "trim|keep",
            description = "Whether to trim or keep spaces around unquoted cells.")
    private Spaces spaces;

    /** Whether the name of the TTL column implies milliseconds, as Redis's PTTL does. */
    boolean namesTtlInMillis() {
        return ttl != null && ttl.strip().matches("(?i)pttl|.*(ttl|[^a-z])(ms|millis|milliseconds)[^a-z]?");
    }

    CsvOptions options() {
        Map<Column, String> columns = new EnumMap<>(Column.class);
        columns.put(Column.KEY, key);
        columns.put(Column.VALUE, value);
        columns.put(Column.TTL, ttl);
        columns.put(Column.EXPIRES, expires);
        columns.put(Column.CONTENT_TYPE, type);
        columns.values().removeIf(Objects::isNull);
        return new CsvOptions(columns, ignored, spaces);
    }
}
