package io.kvorum.storage.table;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Tracks how much memory the records under each key prefix use in a {@link MemoryStore}, for quotas.
 *
 * <p>A new {@link PrefixCounter} is initialized by an incremental scan over the parts of the hash table, while writes
 * continue. A write to a part that has been scanned adjusts the counter. A write to any other part is ignored, because
 * the scan will see its result. Each record is therefore counted exactly once.
 */
final class MemoryCounters implements KeyTable.Observer {
    /** The number of records after which a scan yields the thread, which is about a millisecond of work. */
    private static final int RECORDS_PER_SLICE = 4_096;

    private final ToLongFunction<Packed> sizeOf;
    private Scan[] scans = {};

    /** One prefix's counter, and the progress of its initial scan. */
    private static final class Scan {
        private final String prefix;
        private final byte[] utf8;
        private final PrefixCounter counter = new PrefixCounter();

        /** The counter covers exactly the parts below this index, and is complete at {@link KeyTable#PARTS}. */
        private int countedParts;

        Scan(String prefix) {
            this.prefix = prefix;
            this.utf8 = prefix.getBytes(StandardCharsets.UTF_8);
        }
    }

    /**
     * Starts without counters.
     *
     * @param sizeOf gives the bytes that a record counts against the store's memory limit
     */
    MemoryCounters(ToLongFunction<Packed> sizeOf) {
        this.sizeOf = sizeOf;
    }

    /** Replaces the tracked prefixes, and returns their counters in order. A known prefix keeps its counter. */
    List<PrefixCounter> setPrefixes(List<String> prefixes) {
        Map<String, Scan> known = Arrays.stream(scans).collect(Collectors.toMap(scan -> scan.prefix, scan -> scan));
        scans = prefixes.stream()
                .map(prefix -> known.computeIfAbsent(prefix, Scan::new))
                .toArray(Scan[]::new);
        return Arrays.stream(scans).map(scan -> scan.counter).toList();
    }

    /** Advances the unfinished scans, starting with the one furthest behind, and returns whether work remains. */
    boolean countSlice(KeyTable table) {
        int part =
                Arrays.stream(scans).mapToInt(scan -> scan.countedParts).min().orElse(KeyTable.PARTS);
        for (int seen = 0; part < KeyTable.PARTS && seen < RECORDS_PER_SLICE; part++) {
            seen += countPart(table, part);
        }
        return part < KeyTable.PARTS;
    }

    /**
     * Counts one part, in a single pass for all scans that have reached it. Returns the number of records in the part.
     */
    private int countPart(KeyTable table, int part) {
        int records = table.forEach(part, record -> {
            for (Scan scan : scans) {
                if (scan.countedParts == part && record.hasPrefix(scan.utf8)) {
                    add(scan.counter, record, 1);
                }
            }
        });
        for (Scan scan : scans) {
            if (scan.countedParts == part && ++scan.countedParts == KeyTable.PARTS) {
                scan.counter.complete();
            }
        }
        return records;
    }

    @Override
    public void changing(int part, Packed before, Packed after) {
        if (scans.length == 0 || (before != null && after != null && before.length() == after.length())) {
            return;
        }
        for (Scan scan : scans) {
            if (part < scan.countedParts && (after == null ? before : after).hasPrefix(scan.utf8)) {
                add(scan.counter, before, -1);
                add(scan.counter, after, 1);
            }
        }
    }

    private void add(PrefixCounter counter, Packed recordOrNull, int sign) {
        if (recordOrNull != null) {
            long bytes = sign * sizeOf.applyAsLong(recordOrNull);
            counter.add(bytes);
            if (recordOrNull.length() > Slabs.LARGE) {
                counter.addLarge(bytes);
            }
        }
    }
}
