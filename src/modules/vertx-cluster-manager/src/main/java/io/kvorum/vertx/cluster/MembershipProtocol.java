package io.kvorum.vertx.cluster;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VertxException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this member on the member list and the dead ones off it, and follows the others. See {@code internals/cluster-manager.md}. */
final class MembershipProtocol {
    // Applications may have set a level for this logger's name.
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.vertx.cluster.Membership");

    /** Each lost attempt is another member's change. */
    private static final int MAX_ATTEMPTS = 100;

    /** Also with a long timeout, because a member that has not read that timeout yet judges this member by its own. */
    private static final long MAX_HEARTBEAT_MILLIS = 2_000;

    private final String id;
    private final long heartbeatMillis;
    private final SharedStore store;
    private final LoopTimers scheduler;
    private final Publisher publisher;
    private final SubscriptionIndex index;
    private final Consumer<MemberList.Change> listener;
    private final Coalescer refreshes = new Coalescer(this::read, this::pauseAfterRead);
    private final FailureDetector detector;
    private final Silences silences;
    private final Recipients recipients;
    private final Map<String, RemoteMember> peers = new HashMap<>();
    private final Promise<Void> joined = Promise.promise();
    private Supplier<Future<Void>> beforeFounding;
    private MemberList list = MemberList.EMPTY;
    private String etag;
    private Future<Void> round = Future.succeededFuture();
    private Future<Void> admission = Future.succeededFuture();
    private long joinDeadlineMillis;
    private int failedRounds;
    private boolean hasRead;
    private boolean hasSeenLife;
    private boolean isLeaving;

    MembershipProtocol(
            String id,
            long memberTimeoutMillis,
            SharedStore store,
            LoopTimers scheduler,
            Publisher publisher,
            SubscriptionIndex index,
            Recipients recipients,
            Consumer<MemberList.Change> listener) {
        this.id = id;
        this.heartbeatMillis = Math.min(MAX_HEARTBEAT_MILLIS, memberTimeoutMillis / FailureDetector.ROUNDS);
        this.detector = new FailureDetector(heartbeatMillis, memberTimeoutMillis);
        this.silences = new Silences(scheduler);
        this.recipients = recipients;
        this.store = store;
        this.scheduler = scheduler;
        this.publisher = publisher;
        this.index = index;
        this.listener = listener;
    }

    /** @param founding runs if no member is alive, before this one becomes the first */
    Future<Void> join(long timeoutMillis, Supplier<Future<Void>> founding) {
        joinDeadlineMillis = scheduler.monotonicMillis() + timeoutMillis;
        beforeFounding = founding;
        store.watch(MemberList.KEY, this::changed);
        // The members answer a newcomer's heartbeat with their own. It must know their earlier ones to see that.
        refresh().onComplete(read -> tick());
        return joined.future().compose(listed -> fetchSubscriptions());
    }

    /** Whether a step of the start that has failed should be tried again. */
    boolean mayRetryStart(Throwable cause) {
        return !isLeaving && !store.isPermanent(cause) && scheduler.monotonicMillis() < joinDeadlineMillis;
    }

    private void joinHindered(Throwable cause) {
        if (!mayRetryStart(cause)) {
            joined.tryFail(cause);
        }
    }

    Future<Void> leave() {
        isLeaving = true;
        joined.tryFail("The cluster manager was closed before it had joined");
        return Future.join(round, admission)
                .transform(ended -> change(before -> before.without(List.of(id)), 1))
                .compose(left -> publisher.withdraw());
    }

    /** Reads the list and all heartbeats. It fails only if the list cannot be read. */
    Future<Void> refresh() {
        return refreshes.run();
    }

    /** Succeeds when the segments that the known heartbeats name have been read, as far as they can be. */
    Future<Void> fetchSubscriptions() {
        return Future.join(peers.values().stream().map(RemoteMember::fetch).toList())
                .mapEmpty();
    }

    String id() {
        return id;
    }

    /** Asks the store before it says yes, because the member may have only just joined. */
    Future<Boolean> isRemoved(String member) {
        return list.members().contains(member)
                ? Future.succeededFuture(false)
                : store.getLinearizable(MemberList.KEY)
                        .map(read ->
                                !MemberList.fromJson(read.value()).members().contains(member));
    }

    /** Whether the store has acknowledged no heartbeat of a member for so long, by this member's clock. */
    Future<Boolean> isSilent(String member, long millis) {
        long askedMillis = scheduler.monotonicMillis();
        return store.get(Heartbeat.PREFIX + member)
                .map(read -> askedMillis
                                - silences.observe(
                                        member, Heartbeat.fromJson(read.value()).sequence())
                        >= millis);
    }

    /** Like {@link #isSilent}, for a member on the list, but counts only the time in which the store worked. */
    boolean hasMissedHeartbeats(String member, long millis) {
        return detector.hasMissed(member, millis);
    }

    List<String> members() {
        return list.members();
    }

    boolean isStoreFailing() {
        return failedRounds > 0;
    }

    /** Also finds a member that has only just joined or was wrongly removed, because its messages need replies. */
    Future<NodeInfo> nodeInfo(String member) {
        RemoteMember peer = peers.get(member);
        if (peer != null && peer.heartbeat().info() != null) {
            return Future.succeededFuture(peer.heartbeat().info());
        }
        return store.get(Heartbeat.PREFIX + member)
                .map(read -> Heartbeat.fromJson(read.value()).info())
                .compose(info -> info == null
                        ? Future.failedFuture(member + " is not a member of the cluster")
                        : Future.succeededFuture(info));
    }

    private void tick() {
        if (isLeaving) {
            return;
        }
        scheduler.after(heartbeatMillis).onSuccess(due -> tick());
        // A slow read must not delay the heartbeat.
        Future<Void> heartbeat = publisher.publish();
        if (round.isComplete()) {
            round = Future.all(heartbeat, refresh())
                    .compose(read -> removeDead())
                    .andThen(this::roundEnded);
        }
    }

    private Future<Void> removeDead() {
        peers.forEach((member, peer) -> {
            if (peer.isReadable()) {
                detector.observe(member, peer.heartbeat());
            } else {
                detector.excuse(member, peer.heartbeat());
                joinHindered(VertxException.noStackTrace(
                        "Some of the cluster's keys cannot be read. Check `kvorum cluster status`"));
            }
        });
        List<String> dead = detector.dead();
        MemberList living = list.without(dead);
        // Without a retry: a list that has changed may hold a member that has come back.
        String judged = etag;
        if (isLeaving) {
            return Future.succeededFuture();
        } else if (living.members().isEmpty() && !joined.future().isComplete()) {
            return beforeFounding.get().compose(ready -> replace(judged, living.with(id), dead));
        }
        return dead.isEmpty() || !list.members().contains(id)
                ? Future.succeededFuture()
                : replace(judged, living, dead);
    }

    private Future<Void> replace(String expected, MemberList next, List<String> dead) {
        return store.compareAndSet(MemberList.KEY, expected, next.toJson()).compose(isSet -> {
            if (isSet && !dead.isEmpty()) {
                LOG.warn("Removed {} from the Vert.x cluster, after a member timeout without heartbeats", dead);
            }
            return refresh();
        });
    }

    private void roundEnded(AsyncResult<Void> result) {
        if (result.succeeded()) {
            if (isStoreFailing()) {
                LOG.info("The cluster manager can use Kvorum again");
                // The store may have been restored from a backup meanwhile.
                publisher.renew();
            }
            failedRounds = 0;
            return;
        }
        peers.forEach((member, peer) -> detector.excuse(member, peer.heartbeat()));
        Throwable cause = result.cause();
        joinHindered(cause);
        failedRounds++;
        if (!joined.future().isComplete() && failedRounds % FailureDetector.ROUNDS == 1) {
            LOG.warn(
                    "Waiting for Kvorum to join the Vert.x cluster, for up to {} more seconds (joinTimeoutMs). {}",
                    (joinDeadlineMillis - scheduler.monotonicMillis()) / 1_000,
                    cause.getMessage());
        } else if (failedRounds == 1 && joined.future().succeeded()) {
            LOG.warn(
                    "The cluster manager cannot use Kvorum, and keeps the members that it knows. {}",
                    cause.getMessage());
        }
    }

    private void changed(String key, JsonObject value) {
        if (isLeaving) {
            return;
        }
        if (key.equals(MemberList.KEY)) {
            refresh();
        } else if (value != null && !key.equals(Heartbeat.PREFIX + id)) {
            RemoteMember peer = peers.get(key.substring(Heartbeat.PREFIX.length()));
            if (peer != null) {
                hasSeenLife |= peer.onHeartbeat(Heartbeat.fromJson(value));
                enter();
            } else if (list.members().contains(id)) {
                // A newcomer is waiting for a sign of life.
                publisher.publish();
            }
        }
    }

    private Future<Void> read() {
        return store.getLinearizable(MemberList.KEY).compose(read -> {
            accept(MemberList.fromJson(read.value()), read.etag());
            return Future.join(peers.values().stream()
                            .map(peer -> peer.readHeartbeat().onSuccess(hasChanged -> hasSeenLife |= hasChanged))
                            .toList())
                    .<Void>mapEmpty()
                    .otherwiseEmpty()
                    .andThen(all -> enter());
        });
    }

    /** Each of n members reads n keys, so this pause keeps the whole cluster below 10,000 reads a second. */
    private Future<Void> pauseAfterRead() {
        return scheduler.after((long) peers.size() * peers.size() / 10);
    }

    private void accept(MemberList next, String nextEtag) {
        for (MemberList.Change change : next.since(list)) {
            hasSeenLife |= hasRead && change.isJoin();
            listener.accept(change);
        }
        for (String member : List.copyOf(peers.keySet())) {
            if (!next.members().contains(member)) {
                peers.remove(member).markLeft();
                detector.forget(member);
            }
        }
        next.members().stream()
                .filter(member -> !member.equals(id))
                .forEach(member -> peers.computeIfAbsent(member, this::newPeer));
        recipients.accept(next);
        if (!hasRead && !peers.isEmpty()) {
            LOG.info("Joining {} members. If they have all died, this takes the member timeout", peers.size());
        }
        hasRead = true;
        list = next;
        etag = nextEtag;
    }

    private RemoteMember newPeer(String member) {
        return new RemoteMember(member, store, index, heartbeat -> {
            silences.observe(member, heartbeat.sequence());
            recipients.accept(member, heartbeat);
        });
    }

    /** Adds this member to the list, if it belongs there and is missing. */
    private void enter() {
        boolean isReturning = joined.future().succeeded();
        if (list.members().contains(id)) {
            joined.tryComplete();
        } else if ((isReturning || hasSeenLife) && admission.isComplete() && !isLeaving) {
            if (isReturning) {
                LOG.warn("This member was taken for dead and removed from the Vert.x cluster. It is joining again");
            }
            publisher.renew();
            admission = publisher
                    .publish()
                    .compose(written -> change(before -> before.with(id), 1))
                    .compose(added -> refresh())
                    .recover(cause -> {
                        joinHindered(cause);
                        // The members' answers to this attempt's heartbeat would otherwise start the next at once.
                        return scheduler.after(heartbeatMillis);
                    });
        }
    }

    private Future<Void> change(UnaryOperator<MemberList> change, int attempt) {
        return store.getLinearizable(MemberList.KEY)
                .compose(read -> {
                    MemberList before = MemberList.fromJson(read.value());
                    MemberList after = change.apply(before);
                    return after.equals(before)
                            ? Future.succeededFuture(true)
                            : store.compareAndSet(MemberList.KEY, read.etag(), after.toJson());
                })
                .compose(isSet -> {
                    if (isSet) {
                        return Future.succeededFuture();
                    }
                    return attempt < MAX_ATTEMPTS
                            ? change(change, attempt + 1)
                            : Future.failedFuture("Other members keep changing the member list");
                });
    }
}
