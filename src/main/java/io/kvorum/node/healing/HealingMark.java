package io.kvorum.node.healing;

import io.kvorum.port.Disk;
import io.kvorum.port.Tables;
import io.kvorum.storage.metadata.Durable;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of a node's last healing, {@code healed.json}: its time, and which copies of damaged files it made. The next
 * healing deletes those copies and no others. Copies whose origin a crash has left in doubt are kept. Each start has its
 * own instance. All methods block.
 */
public final class HealingMark {
    private static final Logger LOG = LoggerFactory.getLogger(HealingMark.class);
    /** The scrub must not adopt this file, because it would undo a change that bypasses the store. */
    private static final String FILE = "healed.json";

    private static final int MAX_BYTES = 4_096;
    private static final Pattern COPY = Pattern.compile(".+\\.damaged-([0-9]+)");

    private final Disk disk;
    private final Tables tables;
    /** The stamps of the copies that existed when this start began to heal; null in any other start. */
    private Set<String> stampsBefore;

    /**
     * The file's content.
     *
     * @param isFinished false until a start has succeeded, so that a healing that was interrupted may be repeated
     * @param stamps the numbers that end the names of the healing's copies
     */
    private record Content(long millis, boolean isFinished, Collection<String> stamps) {
        static final Content NONE = new Content(0, true, List.of());
    }

    public HealingMark(Disk disk, Tables tables) {
        this.disk = disk;
        this.tables = tables;
    }

    /** Returns the time of the last healing if it has finished, and otherwise 0. */
    long healedMillis() throws IOException {
        Content last = read();
        return last.isFinished() ? last.millis() : 0;
    }

    /** Deletes the copies of the previous healing, and records this one. Call it before the salvage. */
    public void begin(long nowMillis) throws IOException {
        Collection<String> own = read().stamps();
        for (String name : disk.list()) {
            if (stampOf(name).filter(own::contains).isPresent()) {
                disk.delete(name);
            }
        }
        for (String name : tables.listSetAside()) {
            if (stampOf(name).filter(own::contains).isPresent()) {
                tables.deleteSetAside(name);
            }
        }
        stampsBefore = stamps();
        write(new Content(nowMillis, false, List.of()));
    }

    /**
     * Finishes the healing, if one has begun. Call it after every successful start, which it never fails.
     *
     * @return the time of the last healing, or 0
     */
    public long finish() {
        Content last = Content.NONE;
        try {
            last = read();
            if (!last.isFinished()) {
                Set<String> made = stamps();
                made.removeIf(stamp -> stampsBefore == null || stampsBefore.contains(stamp));
                write(new Content(last.millis(), true, made));
            }
        } catch (IOException e) {
            LOG.warn("{} could not be updated: {}", FILE, e.getMessage());
        }
        return last.millis();
    }

    private Set<String> stamps() throws IOException {
        return Stream.concat(disk.list().stream(), tables.listSetAside().stream())
                .flatMap(name -> stampOf(name).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<String> stampOf(String name) {
        Matcher copy = COPY.matcher(name);
        return copy.matches() ? Optional.of(copy.group(1)) : Optional.empty();
    }

    /** A damaged file counts as missing, which allows one more healing and deletes no copy. */
    private Content read() throws IOException {
        if (!disk.exists(FILE)) {
            return Content.NONE;
        }
        try (InputStream in = disk.read(FILE)) {
            SealedJson json = SealedJson.parse(in.readNBytes(MAX_BYTES));
            return new Content(
                    json.number("healedMillis"),
                    json.number("finished") == 1,
                    List.of(json.text("copies").split(",", -1)));
        } catch (MalformedRecordException e) {
            return Content.NONE;
        }
    }

    private void write(Content content) throws IOException {
        SealedJson json = new SealedJson()
                .put("healedMillis", content.millis())
                .put("finished", content.isFinished() ? 1 : 0)
                .put("copies", String.join(",", content.stamps()));
        Durable.replace(disk, FILE, json.seal());
    }
}
