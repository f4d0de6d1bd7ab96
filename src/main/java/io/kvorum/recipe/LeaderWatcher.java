package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies a listener whenever an election's leader changes.
 *
 * <p>The observer reads the election's key after each write that the watch reports. It also polls: rarely while the
 * watch agrees with the last read, and more often otherwise. Confined to the recipes' event loop.
 */
final class LeaderWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatcher.class);

    private final Loop loop;
    private final String name;
    private final Consumer<Optional<Leader>> listener;

    /** The timer for the next poll. A read cancels it when it starts, and sets it again when it ends. */
    private Scheduler.Cancellable nextRead = () -> {};

    /** The subscription to the watch's events. */
    private Scheduler.Cancellable subscription = () -> {};

    /** The watch on the election's key; null until {@link #start}. */
    private LockWatch watch;

    /** Whether a read is in flight. There is at most one, so results cannot arrive out of order. */
    private boolean readInFlight;

    /**
     * Whether the watch fired during the latest read. Its result may then be stale, so another read follows at once.
     */
    private boolean changedWhileReading;

    /** Whether the listener has been called. The first result is always reported, even if there is no leader. */
    private boolean hasNotified;

    /** The leader that was last reported. Meaningful only if {@link #hasNotified} is true. */
    private Optional<Leader> lastNotified = Optional.empty();

    /** Whether the last read failed, so that an outage is logged only once. */
    private boolean failing;

    /** Once true, the result of a read in flight is discarded, and no further poll is scheduled. */
    private boolean closed;

    LeaderWatcher(Loop loop, String name, Consumer<Optional<Leader>> listener) {
        this.loop = loop;
        this.name = name;
        this.listener = listener;
    }

    void start(LockWatch lockWatch) {
        watch = lockWatch;
        subscription = watch.listen(this::read);
        read();
    }

    private void read() {
        changedWhileReading = readInFlight;
        if (readInFlight) {
            return;
        }
        readInFlight = true;
        nextRead.cancel();
        LockKey.holder(loop.client(), name).onComplete(result -> {
            if (closed) {
                return;
            }
            readInFlight = false;
            nextRead = loop.scheduler()
                    .after(pollDelayMillis(result.succeeded() && agreesWithWatch(result.result())), this::read);
            if (result.succeeded()) {
                notifyIfChanged(result.result());
            } else if (!failing) {
                LOG.warn(
                        "Cannot determine the leader of election {}; will retry. Cause: {}",
                        PlainJson.text(name),
                        result.cause().getMessage());
            }
            failing = result.failed();
        });
    }

    private boolean agreesWithWatch(Optional<Leader> leader) {
        return watch.state() == (leader.isPresent() ? HeldKeys.State.HELD : HeldKeys.State.FREE);
    }

    private long pollDelayMillis(boolean relyOnWatch) {
        if (changedWhileReading) {
            return 0;
        }
        return relyOnWatch ? watch.trustMillis() : Loop.LONGEST_BACKOFF_MILLIS;
    }

    private void notifyIfChanged(Optional<Leader> leader) {
        if (!hasNotified || !leader.equals(lastNotified)) {
            hasNotified = true;
            lastNotified = leader;
            listener.accept(leader);
        }
    }

    Future<Void> close() {
        closed = true;
        subscription.cancel();
        nextRead.cancel();
        return Future.succeededFuture();
    }
}
