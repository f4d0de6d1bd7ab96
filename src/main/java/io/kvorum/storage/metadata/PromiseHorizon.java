package io.kvorum.storage.metadata;

import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.StoragePorts;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * A time on disk that is later than every Paxos promise which the node's records lack.
 *
 * <p>The horizon moves twice a second under load, so it is overwritten in place, off the log's thread. It has two
 * files, which are written in turn, so that a crash tears at most one. Used on the store's thread.
 */
public final class PromiseHorizon {
    /** How far the horizon is set ahead of the clock. A restart seldom takes less, and then waits for the rest. */
    public static final long AHEAD_MILLIS = 1_000;

    private static final List<String> FILES = List.of("promises.json", "promises-copy.json");
    private static final String MILLIS = "millis";

    private final StoragePorts ports;
    private final Consumer<Throwable> fsyncFailed;

    /** The requested saves, of which only the first is running. */
    private final Queue<Save> saves = new ArrayDeque<>();

    /** The horizon that belongs in the files; 0 if the node needs none. */
    private long millis;

    /** A start would find at least this horizon, however many of the {@link #saves} succeed. */
    private long durableMillis;

    private record Save(long millis, Consumer<Throwable> done) {}

    public PromiseHorizon(StoragePorts ports, long recoveredMillis, Consumer<Throwable> fsyncFailed) {
        this.ports = ports;
        this.millis = recoveredMillis;
        this.fsyncFailed = fsyncFailed;
    }

    /**
     * Reads the horizon at startup, or returns 0 if there is none. The next save repairs a damaged file.
     *
     * @param knownMillis a recent horizon, or 0 if the files may never have existed
     */
    public static long recover(Disk disk, Clock clock, long knownMillis, Consumer<String> notices) throws IOException {
        long found = -1;
        String problem = knownMillis == 0 ? null : FILES.get(0) + " is missing";
        for (String file : FILES) {
            try {
                if (disk.exists(file)) {
                    SealedJson json = SealedJson.parse(Identity.content(disk, file));
                    found = Math.max(found, json.number(MILLIS));
                }
            } catch (MalformedRecordException e) {
                problem = file + " is corrupt";
            }
        }
        if (found >= 0 || problem == null) {
            return Math.max(found, 0);
        }
        notices.accept(problem + " and will be rewritten. As a precaution, this node will reject any"
                + " conditional writes that began before it restarted. No action is needed");
        return Math.max(knownMillis, clock.wallMillis() + AHEAD_MILLIS);
    }

    public long millis() {
        return millis;
    }

    public long durableMillis() {
        return durableMillis;
    }

    public boolean isSaving() {
        return !saves.isEmpty();
    }

    /**
     * Moves the horizon, in either direction.
     *
     * @param done as in {@link SmallFiles#replace}
     */
    public void save(long to, Consumer<Throwable> done) {
        millis = to;
        durableMillis = Math.min(durableMillis, to);
        saves.add(new Save(to, done));
        if (saves.size() == 1) {
            writeNext();
        }
    }

    private void writeNext() {
        long next = saves.element().millis();
        // A save that failed, or that a kill interrupted, may have left the files' names unsynced.
        boolean isFirst = durableMillis == 0;
        ports.readers()
                .run(
                        () -> {
                            write(ports.disk(), next, isFirst);
                            return null;
                        },
                        written -> saved(),
                        this::failed);
    }

    private void saved() {
        durableMillis = saves.stream().mapToLong(Save::millis).min().orElseThrow();
        ended(null);
    }

    private void failed(Throwable cause) {
        if (cause instanceof FsyncFailedException) {
            fsyncFailed.accept(cause);
        }
        ended(SmallFiles.notWritten(FILES.get(0), cause));
    }

    private void ended(Throwable failureOrNull) {
        Save save = saves.remove();
        if (isSaving()) {
            writeNext();
        }
        save.done().accept(failureOrNull);
    }

    /** Writes the horizon into another directory. Blocks, and runs in the background once the store has stopped. */
    public void writeTo(Disk other) throws IOException {
        if (millis > 0) {
            write(other, millis, true);
        }
    }

    private static void write(Disk disk, long horizon, boolean isFirst) throws IOException {
        boolean mayBeNew = isFirst;
        byte[] line = new SealedJson().put(MILLIS, horizon).seal();
        for (String file : FILES) {
            mayBeNew |= !disk.exists(file);
            Durable.overwrite(disk, file, line);
        }
        if (mayBeNew) {
            Durable.syncDirectory(disk);
        }
    }
}
