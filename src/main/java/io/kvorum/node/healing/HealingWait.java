package io.kvorum.node.healing;

import io.kvorum.cluster.ClusterId;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.ProbeResult;
import io.kvorum.cluster.Topology;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.healing.HealingRule.Obstacle;
import io.kvorum.node.settings.NodeOptions;
import io.kvorum.node.state.NodeView;
import io.kvorum.peer.StatusProbe;
import io.kvorum.peer.Wire;
import io.kvorum.port.Background;
import io.kvorum.port.Clock;
import io.kvorum.port.DamagedTableException;
import io.kvorum.port.Disk;
import io.kvorum.port.Scheduler;
import io.kvorum.port.Tables;
import io.kvorum.storage.StorageException;
import io.kvorum.storage.metadata.Damage;
import io.kvorum.text.NodeNames;
import io.kvorum.version.Build;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A damaged node's wait for the {@link HealingRule} to hold. A running node waits for as long as it takes, and one that
 * cannot run gives up within a minute. Used on one loop.
 *
 * <p>The node publishes its damage before it asks the others, and does not report itself intact until it holds its data
 * again. Of two damaged nodes, at least one therefore sees the other, so they never both go.
 */
public final class HealingWait {
    private static final Logger LOG = LoggerFactory.getLogger("io.kvorum.storage");

    /** Leaves a process the time to start and exit within a minute. */
    private static final long LIMIT_MILLIS = 50_000;

    private static final long FAILED_POLL_MILLIS = 500;
    private static final long RUNNING_POLL_MILLIS = 5_000;

    private final KvorumConfig config;
    private final NodeView view;
    private final Ports ports;
    private final StatusProbe probe;
    private final Promise<List<Member>> result = Promise.promise();

    /** What is damaged; null until the wait has begun. */
    private String damage;
    /** Why the node cannot run; null while it serves. */
    private Throwable failure;
    /** The last obstacle, which is logged only when it changes. */
    private Obstacle obstacle = new Obstacle("the other members have not responded", Obstacle.Kind.ABSENCE);

    /** Whether a member has been absent during this wait. */
    private boolean hasLackedMembers;

    private Scheduler.Cancellable poll = () -> {};
    private Scheduler.Cancellable limit = () -> {};

    /**
     * The wait's access to the world.
     *
     * @param restartObstacle gives the reason, if any, why the node must not be restarted while it serves
     */
    public record Ports(
            Disk disk,
            Tables tables,
            Background background,
            Wire wire,
            Scheduler scheduler,
            Clock clock,
            Supplier<Optional<String>> restartObstacle) {}

    public HealingWait(KvorumConfig config, Build build, String address, NodeView view, Ports ports) {
        this.config = config;
        this.view = view;
        this.ports = ports;
        this.probe =
                new StatusProbe(ports.wire(), NodeOptions.peers(config, address, config.placement(), () -> 0), build);
    }

    /** Whether a salvage is the remedy. It is none for an I/O error, a failed fsync, a foreign directory or a newer format. */
    public static boolean isDamage(Throwable failure) {
        return failure instanceof StorageException refusal
                ? refusal.kind() == StorageException.Kind.CORRUPT
                : failure instanceof DamagedTableException;
    }

    /**
     * Completes with the other replicas when the node may restart with a salvage. If the node gives up, it fails with
     * what {@link #afterFailure} was given, or if it only lacks its peers, with a refusal whose cause is retryable.
     */
    public Future<List<Member>> result() {
        return result.future();
    }

    /** Begins the wait of a node that goes on serving. */
    public void whileRunning(String message) {
        begin(message);
    }

    /** Begins the wait of a node that damage keeps from running, or limits the wait that has begun. */
    public void afterFailure(Throwable cause) {
        if (!result().isComplete()) {
            failure = cause;
            limit = ports.scheduler().after(LIMIT_MILLIS, this::giveUp);
            begin(cause.getMessage());
        }
    }

    /** Ends the wait, unless it has ended. */
    public void fail(Throwable cause) {
        poll.cancel();
        limit.cancel();
        result.tryFail(cause);
    }

    private void begin(String message) {
        if (damage == null) {
            damage = Damage.withoutRemedy(message);
            view.showDamage(null);
            check();
        }
    }

    private void check() {
        Promise<DamagedDirectory> read = Promise.promise();
        ports.background()
                .run(
                        () -> DamagedDirectory.read(ports.disk(), ports.tables(), ports.clock(), config),
                        read::complete,
                        read::fail);
        read.future()
                .compose(this::look)
                .onComplete(
                        this::conclude,
                        cause ->
                                conclude(new Finding(Obstacle.lasting("the check failed (" + cause + ")"), List.of())));
    }

    private record Finding(Optional<Obstacle> obstacle, List<Member> replicas) {}

    /** Fetches the member list first, because members may have joined, left or moved while this node was down. */
    private Future<Finding> look(DamagedDirectory directory) {
        Optional<Obstacle> own = new HealingRule(config, directory, directory.members())
                .ownObstacle(ports.clock().wallMillis());
        if (own.isPresent()) {
            return Future.succeededFuture(new Finding(own, List.of()));
        }
        Stream<String> peers = Stream.concat(config.cluster().peers().stream(), directory.members().nodes().stream())
                .filter(node -> !node.id().equals(config.node().id()))
                .map(Member::address);
        List<String> seeds = Stream.concat(
                        peers, Stream.ofNullable(config.cluster().join()))
                .distinct()
                .toList();
        return probe.look(seeds).compose(seen -> ask(directory, newestList(directory.members(), seen)));
    }

    /** Prefers a list of another cluster, so that the rule sees it. */
    private static Topology newestList(Topology own, List<ProbeResult> seen) {
        return seen.stream()
                .map(ProbeResult::topology)
                .max(Comparator.comparing((Topology list) -> ClusterId.mayDiffer(own, list))
                        .thenComparingLong(Topology::epoch))
                .orElse(own);
    }

    private Future<Finding> ask(DamagedDirectory directory, Topology members) {
        HealingRule rule = new HealingRule(config, directory, members);
        List<Member> replicas = rule.otherReplicas();
        return probe.statuses(replicas, members).map(statuses -> new Finding(findObstacle(rule, statuses), replicas));
    }

    private Optional<Obstacle> findObstacle(HealingRule rule, Map<String, NodeStatus> statuses) {
        return rule.ownObstacle(ports.clock().wallMillis())
                .or(() -> rule.obstacleAmong(statuses))
                .or(() ->
                        failure == null ? ports.restartObstacle().get().flatMap(Obstacle::passing) : Optional.empty());
    }

    private void conclude(Finding finding) {
        if (!result().isComplete()) {
            finding.obstacle().ifPresentOrElse(this::await, () -> heal(finding.replicas()));
        }
    }

    private void heal(List<Member> replicas) {
        limit.cancel();
        LOG.warn(
                "{}. This node is healing itself: it salvages its files, and copies the rest from {}. Check its disk",
                damage,
                NodeNames.format(replicas.stream().map(Member::id).toList()));
        result.complete(replicas);
    }

    private void await(Obstacle found) {
        boolean isNews = !found.equals(obstacle);
        obstacle = found;
        hasLackedMembers |= found.kind() == Obstacle.Kind.ABSENCE;
        view.showDamage(found.reason());
        if (failure != null && !found.mayPass()) {
            giveUp();
            return;
        }
        if (isNews) {
            LOG.warn("{}. This node cannot heal itself now, because {}. It {}", damage, found.reason(), nextStep());
        }
        poll = ports.scheduler().after(failure == null ? RUNNING_POLL_MILLIS : FAILED_POLL_MILLIS, this::check);
    }

    private String nextStep() {
        if (failure != null) {
            return "waits for up to a minute";
        }
        return obstacle.mayPass()
                ? "serves what it can read, and heals itself once that has changed"
                : "serves what it can read. " + Damage.WAYS_OUT;
    }

    private void giveUp() {
        LOG.warn(
                "This node does not heal itself, because {}. Where --salvage cannot be passed, storage.salvage={} does the same",
                obstacle.reason(),
                config.node().id());
        fail(onlyLacksMembers() ? worthRestarting() : failure);
    }

    /** A member that has come up during the wait may need a moment more. The next start gives it the whole time. */
    private boolean onlyLacksMembers() {
        return obstacle.kind() == Obstacle.Kind.ABSENCE
                || (obstacle.kind() == Obstacle.Kind.PASSING && hasLackedMembers);
    }

    /** Service managers restart a process whose failure has a retryable cause. */
    private StorageException worthRestarting() {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                damage + ". The node could not heal itself, because " + obstacle.reason()
                        + ". Start it again when the other members serve. If they cannot, start it once with --salvage,"
                        + " although writes may be lost and deleted keys may return",
                new KvorumException(FailureCode.UNAVAILABLE, obstacle.reason()));
    }
}
