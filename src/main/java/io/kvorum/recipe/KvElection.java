package io.kvorum.recipe;

import io.kvorum.client.KvClient;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A leader election, created by {@link KvSharedData#election}. The leader is the holder of the lock with the same name.
 * This class is thread-safe.
 *
 * <p>Listeners run on the Vert.x context of the call that registered them. If the shared data was created from a
 * {@code KvConnection}, they run on a dedicated thread and may use its blocking methods.
 */
public final class KvElection {
    private final Queues queues;
    private final KvClient client;
    private final String name;
    private final LockOptions defaults;
    private final Function<Confinement, Callbacks> newCallbacks;

    KvElection(
            Queues queues,
            KvClient client,
            String name,
            LockOptions defaults,
            Function<Confinement, Callbacks> newCallbacks) {
        this.queues = queues;
        this.client = client;
        this.name = name;
        this.defaults = defaults;
        this.newCallbacks = newCallbacks;
    }

    /** Campaigns with the default options; see {@link #campaign(LockOptions, LeaderListener)}. */
    public Candidate campaign(LeaderListener listener) {
        return campaign(defaults, listener);
    }

    /**
     * Campaigns for leadership, and again whenever it is lost, until the candidate is closed. Failures are logged and
     * retried.
     *
     * @param options the lock options, of which only the lease, margin and holder apply
     */
    public Candidate campaign(LockOptions options, LeaderListener listener) {
        Objects.requireNonNull(listener, "listener");
        LockOptions renewing = options.atLeast(Duration.ZERO).renew(true);
        Callbacks callbacks = newCallbacks.apply(queues.confinement());
        Campaign campaign = new Campaign(
                queues.loop(client),
                name,
                () -> queues.lock(client, name),
                renewing,
                listener,
                callbacks.ofLeader(name, options.margin()));
        return new Candidate(queues.confinement(), campaign, callbacks.start(campaign::start, campaign::close));
    }

    /**
     * Returns the current leader, using a linearizable read. A leader that has died is still reported until its lease
     * and margin have expired. So is a candidate that has reserved the lock, and is about to lead.
     */
    public Future<Optional<Leader>> leader() {
        return LockKey.holder(client, name);
    }

    /**
     * Reports the current leader and then each change, until the observer is closed. A short term may be missed. While
     * the cluster is unreachable, failures are logged and the listener is not called.
     */
    public LeaderObserver observe(Consumer<Optional<Leader>> listener) {
        Objects.requireNonNull(listener, "listener");
        Callbacks callbacks = newCallbacks.apply(queues.confinement());
        LeaderWatcher observation =
                new LeaderWatcher(queues.loop(client), name, leader -> callbacks.call(() -> listener.accept(leader)));
        return new LeaderObserver(
                callbacks.start(() -> observation.start(queues.watch(client, name)), observation::close));
    }
}
