package io.kvorum.storage.metadata;

import io.kvorum.port.Clock;
import io.kvorum.port.Disk;
import io.kvorum.version.MalformedRecordException;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The promise that a node keeps for all keys at once, {@code floor.json}. It is at least as late as the promise of every reserved key
 * that the cluster has purged. So it refuses what those promises would have refused. It never falls. Used on the owner's loop.
 */
public final class PromiseFloor {
    static final String FILE = "floor.json";

    private static final String MILLIS = "millis";

    private final SmallFiles files;
    private long millis;
    private long durableMillis;

    public PromiseFloor(SmallFiles files, long recoveredMillis) {
        this.files = files;
        this.millis = recoveredMillis;
        this.durableMillis = recoveredMillis;
    }

    /** Reads the file, and mends it when it is damaged; 0 without one. */
    public static long recover(Disk disk, Clock clock, Consumer<String> notices) throws IOException {
        if (!disk.exists(FILE)) {
            return 0;
        }
        try {
            return SealedJson.parse(Identity.content(disk, FILE)).number(MILLIS);
        } catch (MalformedRecordException e) {
            // A floor always lies in the past, and one that is too high only makes rounds take a later timestamp.
            long now = Math.max(0, clock.wallMillis());
            Durable.replace(disk, FILE, line(now));
            notices.accept(FILE + " was corrupt and has been rewritten. As a precaution, this node will reject any"
                    + " conditional writes that began before it restarted. No action is needed");
            return now;
        }
    }

    private static byte[] line(long millis) {
        return new SealedJson().put(MILLIS, millis).seal();
    }

    /** Rounds up to this time are refused, in milliseconds since 1970; 0 before the first purge. */
    public long millis() {
        return millis;
    }

    /**
     * Refuses rounds up to this time from now on.
     *
     * @param done as of {@link SmallFiles#replace}; after a success a start does not forget it
     */
    public void raise(long to, Consumer<Throwable> done) {
        if (to <= durableMillis) {
            done.accept(null);
            return;
        }
        millis = Math.max(millis, to);
        long written = millis;
        files.replace(FILE, line(written), failure -> {
            durableMillis = failure == null ? Math.max(durableMillis, written) : durableMillis;
            done.accept(failure);
        });
    }
}
