package io.kvorum.storage.engine;

import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.storage.metadata.CleanMarker;
import io.kvorum.storage.metadata.Identity;
import io.kvorum.storage.wal.SegmentWriter;
import java.io.IOException;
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
    private final DirectoryCopy copy;
    private final Consumer<String> notices;
    private final List<Consumer<Throwable>> waiting = new ArrayList<>();
    private boolean ended;
    private Throwable outcome;

    Closing(Disk disk, Background background, SegmentWriter writer, DirectoryCopy copy, Consumer<String> notices) {
        this.disk = disk;
        this.background = background;
        this.writer = writer;
        this.copy = copy;
        this.notices = notices;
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
                    boolean isReplaced = disk.isReplaced();
                    if (isReplaced) {
                        copy.update(writer);
                    } else {
                        identity.write(disk);
                        marker.write(disk);
                    }
                    return isReplaced;
                },
                isInCopy -> end(isInCopy, null),
                this::end);
    }

    /**
     * Closes the log after a fatal failure, without writing to its directory. An I/O error may come from a move of that directory, and
     * leaves the records fit for its copy.
     */
    void closeAfterFailure(Throwable fatal) {
        background.run(
                () -> {
                    writer.close();
                    boolean isSaved = fatal instanceof IOException && disk.isReplaced();
                    if (isSaved) {
                        copy.update(writer);
                    }
                    return isSaved;
                },
                isInCopy -> end(isInCopy, fatal),
                notClosed -> {
                    notices.accept("The files could not be closed. " + notClosed.getMessage());
                    end(fatal);
                });
    }

    private void end(boolean isInCopy, Throwable cause) {
        if (isInCopy) {
            notices.accept("Saved all records in the copy that has replaced the data directory");
        }
        end(cause);
    }

    private void end(Throwable cause) {
        ended = true;
        outcome = cause;
        List<Consumer<Throwable>> callbacks = List.copyOf(waiting);
        waiting.clear();
        callbacks.forEach(done -> done.accept(cause));
    }
}
