package io.kvorum.node;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.healing.HealingWait;
import io.kvorum.runtime.VertxContexts;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's parts, and replaces them by parts that salvage when the files are damaged and the node may heal itself. An excluded node
 * restarts in the same way, without a salvage.
 * The process stays, because an embedded node has nobody to restart it. A start is always tried without a salvage first,
 * because a salvage takes an ordinary torn write for lost data.
 *
 * <p>Callable from any thread. It works on the context of {@link #start}.
 */
final class Supervisor {
    /** Operators set levels and filter lines by the node's logger. */
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private static final long FILES_MILLIS = 1_000;

    private final KvorumConfig config;
    private final StartMode firstMode;
    private final BiFunction<StartMode, Integer, NodeWiring> newWiring;
    private final Promise<Void> failed = Promise.promise();
    /** Completes when the node is told to stop, under this object's lock. No parts are created after that. */
    private final Promise<Void> stopping = Promise.promise();

    /** Each of these refers to the parts that it was made for, so none is kept once it has closed. */
    private final List<Healing> openHealings = new ArrayList<>();

    private Context context;
    private Executor loop;
    private volatile NodeWiring wiring;
    /** The last restart of the running node. A stop waits for it, as it does for the start. */
    private Future<Void> restarted = Future.succeededFuture();
    /** The healing of the current parts; null until they find damage. */
    private Healing healing;
    /** The configured port until the node has started, and then the actual one, which later parts keep. */
    private volatile int port;
    /** The member list of the former parts, which stands in until the current ones have read it. */
    private volatile Topology formerTopology = Topology.NONE;

    /** @param newWiring creates parts that start in the given mode, and listen on the given port */
    Supervisor(KvorumConfig config, boolean salvage, BiFunction<StartMode, Integer, NodeWiring> newWiring) {
        this.config = config;
        boolean isNamed = config.storage().salvage().contains(config.node().id());
        this.firstMode = salvage ? StartMode.SALVAGE : isNamed ? StartMode.VERIFY : StartMode.PLAIN;
        this.newWiring = newWiring;
        this.port = config.http().port();
        this.wiring = newWiring.apply(firstMode, port);
    }

    /** Call this once, on a context that belongs to no verticle, and with an executor for that context. */
    Future<Void> start(Context own, Executor ofOwn) {
        context = own;
        loop = ofOwn;
        here(stopping.future()).onSuccess(now -> List.copyOf(openHealings).forEach(Healing::close));
        if (firstMode == StartMode.VERIFY) {
            LOG.warn("storage.salvage names this node, so it salvages damaged files even if writes may be lost."
                    + " Remove the setting once the node has started");
        }
        return startParts().recover(this::salvageAtStart);
    }

    private Future<Void> startParts() {
        NodeWiring parts = wiring;
        return here(parts.start()).map(started -> {
            port = parts.port();
            here(parts.damage()).onSuccess(message -> onDamage(parts, wait -> wait.whileRunning(message)));
            parts.failure().onFailure(cause -> onFailure(parts, cause));
            here(parts.checkRequired()).onSuccess(now -> relayDuringCheck(parts));
            here(parts.restartRequired()).onSuccess(now -> restartAfterExclusion(parts));
            return null;
        });
    }

    private Future<Void> salvageAtStart(Throwable refusal) {
        if (firstMode == StartMode.SALVAGE || !HealingWait.isDamage(refusal)) {
            return Future.failedFuture(refusal);
        }
        if (firstMode == StartMode.VERIFY) {
            return restart(StartMode.SALVAGE);
        }
        Healing begun = newHealing();
        begun.waiting().afterFailure(refusal);
        return begun.waiting().result().andThen(ended -> begun.close()).compose(replicas -> restart(StartMode.HEAL));
    }

    private Healing newHealing() {
        Healing begun = wiring.newHealing(context, loop);
        openHealings.add(begun);
        begun.closed().onSuccess(now -> openHealings.remove(begun));
        if (stopping.future().isComplete()) {
            loop.execute(begun::close);
        }
        return begun;
    }

    private void onFailure(NodeWiring parts, Throwable cause) {
        if (HealingWait.isDamage(cause)) {
            loop.execute(() -> onDamage(parts, wait -> wait.afterFailure(cause)));
        } else {
            failed.tryFail(cause);
        }
    }

    private void onDamage(NodeWiring parts, Consumer<HealingWait> report) {
        if (!parts.equals(wiring) || isOver()) {
            return;
        }
        if (healing == null) {
            healing = newHealing();
            healing.waiting().result().onComplete(this::healWhileRunning, this::fail);
        }
        report.accept(healing.waiting());
    }

    private synchronized void healWhileRunning(List<Member> replicas) {
        if (!isOver()) {
            restarted =
                    healing.relayDuring(replicas, () -> restart(StartMode.HEAL)).onFailure(this::fail);
        }
    }

    private void restartAfterExclusion(NodeWiring parts) {
        if (isRunningIntact(parts)) {
            LOG.warn(
                    "The other members have excluded node {} because it was unreachable for too long. It restarts within its process to check its data",
                    config.node().id());
            relayDuring(() -> Future.future(ended -> restartOnceFilesLoad(parts, null, ended)));
        }
    }

    /** The running parts keep the last good copy of a certificate, accounts or secret file, but new parts would fail on it. */
    private void restartOnceFilesLoad(NodeWiring parts, String loggedOrNull, Promise<Void> ended) {
        here(parts.fileFault()).onFailure(ended::fail).onSuccess(fault -> {
            if (fault.isEmpty() || !isRunningIntact(parts)) {
                restartIfIntact(parts).onComplete(ended);
                return;
            }
            if (!fault.get().equals(loggedOrNull)) {
                LOG.warn("The node refuses requests, and cannot restart until you repair {}", fault.get());
            }
            context.owner().setTimer(FILES_MILLIS, later -> restartOnceFilesLoad(parts, fault.get(), ended));
        });
    }

    private synchronized Future<Void> restartIfIntact(NodeWiring parts) {
        if (!isRunningIntact(parts)) {
            return Future.succeededFuture();
        }
        restarted = restart(StartMode.PLAIN).onFailure(this::fail);
        return restarted;
    }

    /** Damaged parts are left to their healing, which restarts them too. */
    private boolean isRunningIntact(NodeWiring parts) {
        return !isOver() && parts.equals(wiring) && healing == null;
    }

    private void relayDuringCheck(NodeWiring parts) {
        if (isRunningIntact(parts)) {
            relayDuring(() -> here(parts.checked()));
        }
    }

    private void relayDuring(Supplier<Future<Void>> work) {
        List<Member> others = topology().members().stream()
                .filter(member -> !member.id().equals(config.node().id()))
                .toList();
        newHealing().relayDuring(others, work);
    }

    private boolean isOver() {
        return stopping.future().isComplete() || failed.future().isComplete();
    }

    private void fail(Throwable cause) {
        if (!isOver()) {
            LOG.error("Node {} cannot continue: {}", config.node().id(), cause.getMessage());
            wiring.refuseRequests();
            failed.tryFail(cause);
        }
    }

    /** A stop that fails for any other reason than the damage may have met an I/O error, which no salvage must follow. */
    private Future<Void> restart(StartMode mode) {
        wiring.refuseRequests();
        return here(wiring.stop())
                .recover(cause -> Stream.iterate(cause, Objects::nonNull, Throwable::getCause)
                                .anyMatch(HealingWait::isDamage)
                        ? Future.succeededFuture()
                        : Future.failedFuture(cause))
                .compose(stopped -> {
                    replaceParts(mode);
                    return startParts();
                });
    }

    private synchronized void replaceParts(StartMode mode) {
        if (isOver()) {
            throw new IllegalStateException("A shutdown is in progress");
        }
        formerTopology = topology();
        healing = null;
        wiring.closeMeters();
        wiring = newWiring.apply(mode, port);
    }

    private <T> Future<T> here(Future<T> future) {
        Promise<T> result = VertxContexts.promise(context);
        future.onComplete(result);
        return result.future();
    }

    /**
     * Refuses requests, and ends all waits for other nodes.
     *
     * @param started the result of {@link #start}
     * @return completes when no start is in progress, so that the {@link #wiring} is final and can be stopped
     */
    synchronized Future<?> beginStop(Future<Void> started) {
        stopping.tryComplete();
        wiring.refuseRequests();
        Future<?> settled = Future.join(started, restarted);
        if (!started.isComplete() || !restarted.isComplete()) {
            wiring.giveUpStarting();
        }
        return settled;
    }

    NodeWiring wiring() {
        return wiring;
    }

    int port() {
        return port;
    }

    Topology topology() {
        return Objects.requireNonNullElse(wiring.topology(), formerTopology);
    }

    /** Fails if the node cannot continue. Damage counts only once the node has given up healing itself. */
    Future<Void> failure() {
        return failed.future();
    }
}
