package io.kvorum.recipe;

import io.kvorum.port.Scheduler;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports each change of an election's leader. It reads the key whenever the watch reports a write, with one read in flight at a time. It
 * polls while the watch disagrees with the last read. Used on the loop.
 */
final class Observation {
    private static final Logger LOG = LoggerFactory.getLogger(Observation.class);

    private final Loop loop;
    private final String name;
    private final Consumer<Optional<Leader>> listener;

    private Scheduler.Cancellable nextRead = () -> {};
    private Scheduler.Cancellable listening = () -> {};
    private LockWatch watch;
    private boolean reading;
    private boolean changedWhileReading;
    private boolean toldAny;
    private Optional<Leader> told = Optional.empty();
    private boolean failing;
    private boolean closed;

    Observation(Loop loop, String name, Consumer<Optional<Leader>> listener) {
        this.loop = loop;
        this.name = name;
        this.listener = listener;
    }

    void start(LockWatch ofLock) {
        watch = ofLock;
        listening = watch.listen(this::read);
        read();
    }

    private void read() {
        changedWhileReading = reading;
        if (reading) {
            return;
        }
        reading = true;
        nextRead.cancel();
        LockKey.holder(loop.client(), name).onComplete(read -> {
            if (closed) {
                return;
            }
            reading = false;
            nextRead =
                    loop.scheduler().after(pauseMillis(read.succeeded() && agreesWithWatch(read.result())), this::read);
            if (read.succeeded()) {
                tell(read.result());
            } else if (!failing) {
                LOG.warn(
                        "Cannot determine the leader of election {}; will retry. Cause: {}",
                        PlainJson.text(name),
                        read.cause().getMessage());
            }
            failing = read.failed();
        });
    }

    private boolean agreesWithWatch(Optional<Leader> leader) {
        return watch.state() == (leader.isPresent() ? HeldKeys.State.HELD : HeldKeys.State.FREE);
    }

    private long pauseMillis(boolean relyOnWatch) {
        if (changedWhileReading) {
            return 0;
        }
        return relyOnWatch ? watch.trustMillis() : Loop.LONGEST_BACKOFF_MILLIS;
    }

    private void tell(Optional<Leader> leader) {
        if (!toldAny || !leader.equals(told)) {
            toldAny = true;
            told = leader;
            listener.accept(leader);
        }
    }

    Future<Void> close() {
        closed = true;
        listening.cancel();
        nextRead.cancel();
        return Future.succeededFuture();
    }
}
