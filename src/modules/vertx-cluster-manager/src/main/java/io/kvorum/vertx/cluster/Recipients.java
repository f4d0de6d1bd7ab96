package io.kvorum.vertx.cluster;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.spi.cluster.NodeInfo;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps messages away from members that are still on the list, but are closing, cannot be reached, or have been restarted. */
final class Recipients {
    private static final Logger LOG = LoggerFactory.getLogger(Recipients.class);
    private static final long PROBE_PAUSE_MILLIS = 200;

    /** A dead or frozen member never confirms that this one is closing. */
    private static final long DRAIN_MILLIS = 1_500;

    private final String id;
    private final Publisher publisher;
    private final SubscriptionIndex index;
    private final LoopTimers scheduler;
    private final Network network;
    private final Map<String, Heartbeat> peers = new HashMap<>();
    private final Set<String> contacted = new HashSet<>();
    private final Set<String> probed = new HashSet<>();
    private final Set<String> unreachable = new HashSet<>();
    private final Promise<Void> drained = Promise.promise();
    private MemberList list = MemberList.EMPTY;
    private boolean isClosing;

    Recipients(String id, Publisher publisher, SubscriptionIndex index, LoopTimers scheduler, Network network) {
        this.id = id;
        this.publisher = publisher;
        this.index = index;
        this.scheduler = scheduler;
        this.network = network;
    }

    void accept(MemberList next) {
        if (!next.equals(list)) {
            list = next;
            List.of(peers.keySet(), contacted, unreachable).forEach(ids -> ids.retainAll(next.members()));
            update();
        }
    }

    void accept(String member, Heartbeat heartbeat) {
        Heartbeat before = Objects.requireNonNullElse(peers.put(member, heartbeat), Heartbeat.NONE);
        if (!Objects.equals(before.info(), heartbeat.info())
                || !before.closing().equals(heartbeat.closing())) {
            update();
        }
    }

    /**
     * Vert.x asks for a member's address before each new connection, so a second question suggests that one has failed. A probe decides,
     * because the application may ask too.
     */
    void asked(String member, NodeInfo eventBus) {
        if (peers.containsKey(member) && !contacted.add(member) && probed.add(member)) {
            probe(member, eventBus);
        }
    }

    private void probe(String member, NodeInfo eventBus) {
        network.isReachable(eventBus)
                .compose(isReachable -> {
                    if (isReachable && unreachable.remove(member)) {
                        LOG.info("The member {} accepts connections again", member);
                        update();
                    } else if (!isReachable && peers.containsKey(member) && unreachable.add(member)) {
                        LOG.warn(
                                "Cannot connect to the member {} at {}, so other consumers get its messages",
                                member,
                                address(eventBus));
                        update();
                    }
                    return scheduler.after(PROBE_PAUSE_MILLIS);
                })
                .onSuccess(due -> {
                    if (unreachable.contains(member)) {
                        probe(member, eventBus);
                    } else {
                        probed.remove(member);
                    }
                });
    }

    /** Asks the others to prefer other consumers, and succeeds when they have confirmed it or have had their time. */
    Future<Void> drain() {
        if (!publisher.hasSubscriptions()) {
            return Future.succeededFuture();
        }
        isClosing = true;
        update();
        scheduler.after(DRAIN_MILLIS).onSuccess(drained::tryComplete);
        return drained.future();
    }

    void update() {
        Set<String> closing = new TreeSet<>(peers.keySet());
        closing.removeIf(member -> !peers.get(member).closing().contains(member));
        Set<String> replaced = replaced();
        Set<String> avoided = new HashSet<>(closing);
        avoided.addAll(unreachable);
        index.exclude(replaced, avoided);
        if (isClosing) {
            closing.add(id);
        }
        publisher.closing(List.copyOf(closing));
        if (isClosing
                && peers.keySet().stream().allMatch(member -> replaced.contains(member) || !maySendHere(member))) {
            drained.tryComplete();
        }
    }

    private boolean maySendHere(String member) {
        Heartbeat heartbeat = peers.get(member);
        boolean canConfirm = heartbeat.timeoutMillis() > 0 && !unreachable.contains(member);
        return canConfirm && !heartbeat.closing().contains(id);
    }

    /** Only one process can listen at an address. It would get each publish once for every member that has had that address. */
    private Set<String> replaced() {
        Set<String> addresses = new HashSet<>();
        if (publisher.info() != null) {
            addresses.add(address(publisher.info()));
        }
        List<String> newestFirst = new ArrayList<>(peers.keySet());
        newestFirst.sort(
                Comparator.<String>comparingInt(list.changes()::lastIndexOf).reversed());
        Set<String> replaced = new HashSet<>();
        for (String member : newestFirst) {
            NodeInfo info = peers.get(member).info();
            if (info != null && !addresses.add(address(info))) {
                replaced.add(member);
            }
        }
        return replaced;
    }

    private static String address(NodeInfo eventBus) {
        return eventBus.host() + ":" + eventBus.port();
    }
}
