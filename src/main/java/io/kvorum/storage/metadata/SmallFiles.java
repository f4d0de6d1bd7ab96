package io.kvorum.storage.metadata;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.FsyncFailedException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The writer of the small files beside the log. It runs each change in the background and reports the outcome. Used on
 * the store's thread.
 */
public final class SmallFiles {
    private final Disk disk;
    private final Background background;
    private final Consumer<Throwable> fsyncFailed;
    private final FileCopies copies;

    /** A blocking change to one file. */
    interface Change {
        void make() throws IOException;
    }

    /**
     * Creates the writer.
     *
     * @param fsyncFailed called when an fsync fails, after which the disk can no longer be trusted
     */
    public SmallFiles(Disk disk, Background background, Consumer<Throwable> fsyncFailed) {
        this.disk = disk;
        this.copies = new FileCopies(disk);
        this.background = background;
        this.fsyncFailed = fsyncFailed;
    }

    /**
     * Replaces a file atomically: a crash leaves either the old content or the new.
     *
     * @param done receives null once the new content is on disk, or a {@link KvorumException}: DISK_FULL if the old
     *     content is still in place, OUTCOME_UNKNOWN if that is not known. A failed fsync also stops the store
     */
    public void replace(String name, byte[] content, Consumer<Throwable> done) {
        change(name, () -> copies.replace(name, content), done);
    }

    /** Lets {@link #repair} also cover the files that this class has not written. Nothing else may change them afterwards. */
    public void adoptExisting(Consumer<Throwable> failed) {
        background.run(
                () -> {
                    copies.adoptExisting();
                    return null;
                },
                adopted -> {},
                failed);
    }

    /**
     * Rewrites the files that are damaged or missing.
     *
     * @param damaged receives the name of each such file
     * @param replaced runs instead of {@code done} if the directory {@link Disk#isReplaced}
     * @param done as in {@link #replace}
     */
    public void repair(Consumer<String> damaged, Runnable replaced, Consumer<Throwable> done) {
        List<String> names = new ArrayList<>();
        AtomicBoolean isReplaced = new AtomicBoolean();
        Change repair = () -> {
            if (disk.isReplaced()) {
                isReplaced.set(true);
            } else {
                copies.repair(disk, names);
            }
        };
        change("A state file", repair, failure -> {
            if (isReplaced.get()) {
                replaced.run();
            } else {
                names.forEach(damaged);
                done.accept(failure);
            }
        });
    }

    /** Writes the files into another directory. Unlike the other methods, this one blocks, and runs only in the background. */
    public void writeTo(Disk other) throws IOException {
        copies.repair(other, new ArrayList<>());
    }

    /**
     * Removes the {@link LossMark}.
     *
     * @param done as in {@link #replace}
     */
    public void removeLossMark(Consumer<Throwable> done) {
        change(LossMark.FILE, () -> LossMark.remove(disk), done);
    }

    void change(String name, Change change, Consumer<Throwable> done) {
        background.run(
                () -> {
                    change.make();
                    return null;
                },
                made -> done.accept(null),
                cause -> {
                    if (cause instanceof FsyncFailedException) {
                        fsyncFailed.accept(cause);
                    }
                    done.accept(notWritten(name, cause));
                });
    }

    /** Translates the cause of a failed change into the failure that the caller receives. */
    public static KvorumException notWritten(String name, Throwable cause) {
        FailureCode code = cause instanceof DiskFullException ? FailureCode.DISK_FULL : FailureCode.OUTCOME_UNKNOWN;
        return new KvorumException(code, name + " could not be written: " + cause.getMessage());
    }
}
