package io.kvorum.storage.metadata;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.port.Background;
import io.kvorum.port.Disk;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.FsyncFailedException;
import java.io.IOException;
import java.util.function.Consumer;

/** Changes the small files beside the log, so that a crash leaves the old content or the new, whole. Used on one loop. */
public final class SmallFiles {
    private final Disk disk;
    private final Background background;
    private final Consumer<Throwable> fsyncFailed;

    /** What becomes of a file. */
    interface Change {
        void make() throws IOException;
    }

    /** @param fsyncFailed hears that the disk cannot be trusted any more */
    public SmallFiles(Disk disk, Background background, Consumer<Throwable> fsyncFailed) {
        this.disk = disk;
        this.background = background;
        this.fsyncFailed = fsyncFailed;
    }

    /**
     * Replaces a file atomically.
     *
     * @param done as of {@link SmallFiles#replace}
     */
    public void replace(String name, byte[] content, Consumer<Throwable> done) {
        change(name, () -> Durable.replace(disk, name, content), done);
    }

    /**
     * Removes the {@link LossMark}.
     *
     * @param done as of {@link SmallFiles#replace}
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

    /** What a change that failed means to who asked for it. */
    public static KvorumException notWritten(String name, Throwable cause) {
        FailureCode code = cause instanceof DiskFullException ? FailureCode.DISK_FULL : FailureCode.OUTCOME_UNKNOWN;
        return new KvorumException(code, name + " could not be written: " + cause.getMessage());
    }
}
