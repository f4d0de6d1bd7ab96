package io.kvorum.storage.metadata;

import io.kvorum.port.Scheduler;
import io.kvorum.storage.FsyncFailedException;
import io.kvorum.storage.StoragePorts;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the {@link SyncMark} up to date. It stays off the log's thread, so that no write waits behind its fsync. Used on
 * the store's thread.
 */
public final class SyncMarkKeeper {
    private static final long EVERY_MILLIS = 3_000;

    private final StoragePorts ports;
    private final Supplier<SyncMark> current;
    private final Consumer<Throwable> fsyncFailed;

    /** The callbacks of the requested saves, of which only the first is running. */
    private final Queue<Runnable> saves = new ArrayDeque<>();

    private SyncMark saved = SyncMark.NONE;
    private Scheduler.Cancellable timer = () -> {};

    public SyncMarkKeeper(StoragePorts ports, Supplier<SyncMark> current, Consumer<Throwable> fsyncFailed) {
        this.ports = ports;
        this.current = current;
        this.fsyncFailed = fsyncFailed;
    }

    public void start() {
        timer = ports.scheduler().after(EVERY_MILLIS, () -> {
            start();
            if (saves.isEmpty()) {
                save(() -> {});
            }
        });
    }

    /** Saves the mark a last time, and calls back whether or not that succeeded. */
    public void stop(Runnable done) {
        timer.cancel();
        save(done);
    }

    private void save(Runnable done) {
        saves.add(done);
        if (saves.size() == 1) {
            write();
        }
    }

    private void write() {
        SyncMark mark = current.get();
        if (mark.equals(saved) || mark.isBlank()) {
            ended(saved);
            return;
        }
        ports.readers()
                .run(
                        () -> {
                            mark.write(ports.disk());
                            return mark;
                        },
                        this::ended,
                        this::failed);
    }

    private void failed(Throwable cause) {
        if (cause instanceof FsyncFailedException) {
            fsyncFailed.accept(cause);
        }
        ended(SyncMark.NONE);
    }

    private void ended(SyncMark onDisk) {
        saved = onDisk;
        Runnable done = saves.remove();
        if (!saves.isEmpty()) {
            write();
        }
        done.run();
    }
}
