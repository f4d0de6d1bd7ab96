package io.kvorum.storage.recovery;

import io.kvorum.port.Background;
import io.kvorum.port.NotOpenedException;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.StorageException.Kind;
import io.kvorum.storage.StorageListener;
import io.kvorum.storage.disk.DiskStore;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The driver of a {@link Recovery}, which runs the steps in the background and reports their progress on the store's
 * thread.
 */
public final class Opening {
    private static final String MEMORY_REMEDY = "the container memory limit or -Xmx, then restart the node";

    private final Background background;
    private final Recovery recovery;
    private final StorageListener listener;
    private final Consumer<Throwable> failed;
    private boolean hasWarned;

    public Opening(Background background, Recovery recovery, StorageListener listener, Consumer<Throwable> failed) {
        this.background = background;
        this.recovery = recovery;
        this.listener = listener;
        this.failed = failed;
    }

    public void run(Consumer<Recovery.Recovered> recovered) {
        background.run(
                this::step,
                progress -> {
                    listener.recoveryProgress(
                            progress.file(), progress.bytesRead(), progress.bytesTotal(), progress.keys());
                    if (progress.done()) {
                        recovery.result().notices().forEach(listener::notice);
                        if (recovery.result().store() instanceof DiskStore onDisk) {
                            listener.tableOpened(onDisk::bytes);
                        }
                        recovered.accept(recovery.result());
                    } else {
                        warnOfMemory(progress);
                        run(recovered);
                    }
                },
                failed);
    }

    /**
     * With -XX:+ExitOnOutOfMemoryError, the JVM exits before the node could log the remedy, so the node logs it in
     * advance.
     */
    private void warnOfMemory(Recovery.Progress progress) {
        if (progress.exceedsMemory() && !hasWarned) {
            hasWarned = true;
            listener.notice("The data on disk (" + (progress.bytesTotal() >> 20)
                    + " MiB) may not fit in memory. The node has loaded " + (progress.bytesRead() >> 20)
                    + " MiB and will try to load the rest. If it runs out of memory, no data will be lost; increase "
                    + MEMORY_REMEDY);
        }
    }

    private Recovery.Progress step() {
        try {
            return recovery.step();
        } catch (IOException e) {
            abandon(e);
            // The message of a NotOpenedException already includes its remedy.
            String problem = e instanceof NotOpenedException
                    ? e.getMessage()
                    : "I/O error in the data directory (" + e.getMessage()
                            + "). Check the disk, its free space and the file permissions";
            throw new StorageException(Kind.IO, problem + ", then restart the node", e);
        } catch (OutOfMemoryError e) {
            abandon(e);
            throw new StorageException(
                    Kind.OUT_OF_MEMORY,
                    "The records in the data directory do not fit in memory. Increase " + MEMORY_REMEDY
                            + ". No data was lost",
                    e);
        } catch (RuntimeException e) {
            abandon(e);
            throw e;
        }
    }

    private void abandon(Throwable cause) {
        try {
            recovery.abandon();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
