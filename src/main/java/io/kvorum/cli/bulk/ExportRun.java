package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.cli.entry.Sink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Exports keys page by page, and prefetches the next page while writing the current one. */
public final class ExportRun {
    private final Cluster cluster;
    private final Report report;
    private final Patience patience;

    public ExportRun(Cluster cluster, Report report) {
        this(cluster, report, new Patience(cluster, report));
    }

    ExportRun(Cluster cluster, Report report, Patience patience) {
        this.cluster = cluster;
        this.report = report;
        this.patience = patience;
    }

    /**
     * Writes all keys with this prefix.
     *
     * @param after the key to resume after, or null to start from the beginning
     * @return the number of keys written
     */
    public long run(String prefix, String after, Sink sink) throws IOException {
        long keys = 0;
        String last = after;
        Supplier<String> page = cluster.page(prefix, after);
        while (page != null) {
            String asked = last;
            Map<String, String> answer = members(patience.ask(() -> cluster.page(prefix, asked), page));
            patience.moved();
            last = RawJson.text(answer.get("next"));
            page = last == null ? null : cluster.page(prefix, last);
            if ("true".equals(answer.get("incomplete"))) {
                sink.markIncomplete();
            }
            for (String line : lines(answer)) {
                sink.entry(line);
                keys++;
            }
            report.moved(keys);
        }
        sink.end();
        return keys;
    }

    /** Makes any other call with the same retries as a page. */
    public <T> T ask(Supplier<T> call) {
        return patience.ask(() -> call, call);
    }

    /** The first key that begins with this prefix; null when there is none. */
    public static String firstKey(Cluster cluster, String prefix) throws IOException {
        List<String> lines = lines(members(cluster.page(prefix, null).get()));
        return lines.isEmpty() ? null : RawJson.textOfMember(lines.get(0), "key");
    }

    private static Map<String, String> members(String page) throws IOException {
        try {
            return RawJson.members(page);
        } catch (NotReadable e) {
            throw new IOException("the node returned a malformed list of keys. Cause: " + e.getMessage(), e);
        }
    }

    private static List<String> lines(Map<String, String> page) throws IOException {
        try {
            List<String> lines = new ArrayList<>();
            for (String entry : RawJson.elements(page.getOrDefault("keys", ""))) {
                lines.add(EntryForm.onOneLine(entry));
            }
            return lines;
        } catch (NotReadable e) {
            throw new IOException("the node returned a malformed list of keys. Cause: " + e.getMessage(), e);
        }
    }
}
