package io.kvorum.cli.warmup;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.state.StateFile;
import io.kvorum.port.Clock;
import io.kvorum.quorum.QuorumSpec;
import io.kvorum.runtime.FileDisk;
import io.kvorum.runtime.MachineMemory;
import io.kvorum.runtime.NodeDirectory;
import io.kvorum.runtime.SystemClock;
import io.kvorum.runtime.VertxShutdown;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up the JVM of a restarted or joining node before it opens its port. Until then, clients and peers find the port closed and turn
 * to other nodes at once. A cold node would instead take their calls, and keep them waiting for seconds.
 *
 * <p>That prolongs the node's absence, so it is done only while the cluster can do without the node. No failure here stops the start.
 */
public final class StartupWarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(StartupWarmUp.class);
    private static final String LIMIT = "kvorum.warmUpSeconds";
    private static final String DIRECTORY = "warm-up.tmp";
    private static final int ROUNDS = 100;

    private static final long LIMIT_SECONDS = Long.getLong(LIMIT, 20);
    private static final long MIN_HEAP_BYTES = 160L << 20;
    private static final long MIN_DISK_BYTES = 256L << 20;

    private final KvorumConfig config;
    private final int eventLoops;
    private final Supplier<Vertx> newVertx;
    private final CompletableFuture<?> cancelled;

    /**
     * Prepares the warm-up.
     *
     * @param newVertx creates a Vert.x like that of the real node
     * @param cancelled completes when the process is told to stop
     */
    public StartupWarmUp(
            KvorumConfig config, int eventLoops, Supplier<Vertx> newVertx, CompletableFuture<?> cancelled) {
        this.config = config;
        // A second loop runs the code of all further ones.
        this.eventLoops = Math.min(eventLoops, 2);
        this.newVertx = newVertx;
        this.cancelled = cancelled;
    }

    /** Blocks until the node should start. */
    public void run() {
        Path directory = NodeDirectory.find(
                config.node().dataDir(), config.node().id(), Path.of(""), Path.of(System.getProperty("user.home")));
        Path memberList = directory.resolve(StateFile.TOPOLOGY.name());
        boolean isMember = Files.exists(memberList);
        boolean hasCluster = isMember || config.cluster().join() != null;
        if (LIMIT_SECONDS <= 0 || MachineMemory.heapBytes() < MIN_HEAP_BYTES || !hasCluster) {
            return;
        }
        try (FileDisk disk = FileDisk.open(directory);
                ScratchDirectory scratch = ScratchDirectory.create(directory.resolve(DIRECTORY))) {
            List<String> peers = isMember
                    ? peersThatSuffice(memberList)
                    : List.of(config.cluster().join());
            if (!peers.isEmpty() && disk.usableBytes() >= MIN_DISK_BYTES) {
                requireFreePort();
                warmUp(scratch, peers);
            }
        } catch (CompletionException ended) {
            LOG.info(
                    "Ending the warm-up early: {}",
                    ended.getCause() instanceof TimeoutException
                            ? "it has reached its limit of " + LIMIT_SECONDS + " s"
                            : ended.getCause().getMessage());
        } catch (IOException | MalformedRecordException | RuntimeException e) {
            // The node's own start meets the same obstacle, and explains it.
            LOG.debug("The warm-up failed", e);
        }
    }

    /** Lets the start report a taken port at once. This socket never listens, so callers still find the port closed. */
    private void requireFreePort() throws IOException {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(
                    new InetSocketAddress(config.http().host(), config.http().port()));
        }
    }

    /** The addresses of the other members, or none if a quorum needs this node. */
    private List<String> peersThatSuffice(Path memberList) throws IOException, MalformedRecordException {
        Topology topology = StateFile.TOPOLOGY.decoder().decode(Files.readAllBytes(memberList));
        if (!toleratesAbsence(topology, config.quorum().spec())) {
            return List.of();
        }
        return topology.members().stream()
                .filter(member -> !member.id().equals(config.node().id()))
                .map(Member::address)
                .toList();
    }

    /** Whether every kind of call still has its quorum while one member is away. */
    static boolean toleratesAbsence(Topology topology, QuorumSpec configured) {
        QuorumSpec quorum = topology.layout().quorumOr(configured);
        int remaining = Math.min(quorum.n(), topology.members().size()) - 1;
        return remaining >= Math.max(quorum.majority(), Math.max(quorum.w(), quorum.r()));
    }

    private void warmUp(ScratchDirectory scratch, List<String> peers) throws IOException {
        Clock clock = new SystemClock();
        long began = clock.nanoTime();
        LOG.info("Warming up before opening the port, for at most {} s. -D{}=0 skips this", LIMIT_SECONDS, LIMIT);
        CompletableFuture<?> ended = cancelled.copy().orTimeout(LIMIT_SECONDS, TimeUnit.SECONDS);
        Vertx vertx = newVertx.get();
        try {
            PeerProbes probes = new PeerProbes(vertx, peers);
            await(ended, probes.allUsable());
            WarmUpRun run = new WarmUpRun(vertx, scratch, config.storage().engine(), eventLoops);
            await(
                    ended,
                    probes.watch(),
                    run.run(ROUNDS, Duration.ofSeconds(LIMIT_SECONDS).dividedBy(2)));
        } finally {
            VertxShutdown.close(vertx);
        }
        if (!cancelled.isDone()) {
            LOG.info("Warmed up in {} ms", TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - began));
        }
    }

    /** Waits for the first of these to end. */
    private static void await(CompletableFuture<?> ended, Future<?>... futures) {
        CompletableFuture.anyOf(
                        Stream.concat(Stream.of(ended), Stream.of(futures).map(future -> future.toCompletionStage()
                                        .toCompletableFuture()))
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }
}
