package io.kvorum.storage.engine;

import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.wal.SegmentWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The last step of a store's shutdown. It closes the files and reports the outcome to every caller, including those
 * that ask later.
 */
final class Closing {
    private final Disk disk;
    private final Background background;
    private final SegmentWriter writer;
    private final List<Consumer<Throwable>> waiting = new ArrayList<>();
    private boolean ended;
    private Throwable outcome;

    Closing(Disk disk, Background background, SegmentWriter writer) {
        this.disk = disk;
        this.background = background;
        this.writer = writer;
    }

    /**
     * Registers a callback for the outcome. Returns true to the first caller only, which must carry out the shutdown.
     */
    boolean join(Consumer<Throwable> done) {
        if (ended) {
            done.accept(outcome);
            return false;
        }
        waiting.add(done);
        return waiting.size() == 1;
    }

    /** Makes everything durable and closes the log. The clean shutdown marker is written last. */
    void closeCleanly(Identity identity, CleanMarker marker) {
        background.run(
                () -> {
                    writer.finish();
                    writer.close();
                    identity.write(disk);
                    marker.write(disk);
                    return null;
                },
                closed -> end(null),
                this::end);
    }

    /** Closes the log after a fatal failure, without writing anything. */
    void closeAfterFailure(Throwable fatal) {
        background.run(
                () -> {
                    writer.close();
                    return null;
                },
                closed -> end(fatal),
                notClosed -> end(fatal));
    }

    private void end(Throwable cause) {
        ended = true;
        outcome = cause;
        List<Consumer<Throwable>> callbacks = List.copyOf(waiting);
        waiting.clear();
        callbacks.forEach(done -> done.accept(cause));
    }
}
