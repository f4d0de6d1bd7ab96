package io.kvorum.cli.warmup;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.access.Rights;
import io.kvorum.access.Tokens;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.cluster.status.VotingStatus;
import io.kvorum.config.Address;
import io.kvorum.config.ConfigLoader;
import io.kvorum.config.KvorumConfig;
import io.kvorum.node.Node;
import io.kvorum.node.settings.NodeTimers;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.text.Sha256;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A throwaway cluster inside this JVM, on loopback. Its nodes take only a random token and secret, so a stray client or peer
 * that reaches one of their ports is refused, and never has a write acknowledged.
 */
final class ScratchCluster {
    /** One more than the replicas of a key, so that some requests are forwarded. */
    static final int NODES = 4;

    private static final NodeTimers TIMERS = new NodeTimers(100, 10, 2_000, 0, 100);

    /** Cold code is slow, and a timeout would end the training. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Vertx vertx;
    private final Path directory;
    private final List<Integer> ports;
    private final String token = Tokens.create(new SecureEntropy());
    private final Node[] nodes = new Node[NODES];

    /** Writes the credentials into the directory. Blocks. Closing Vert.x stops the nodes. */
    ScratchCluster(Vertx vertx, Path directory) throws IOException {
        this.vertx = vertx;
        this.directory = directory;
        this.ports = freePorts(NODES);
        Account account = new Account("training", Sha256.hex(token), null, Rights.ALL, null, false, null);
        Files.writeString(directory.resolve("accounts.json"), AccountsCodec.encode(Accounts.NONE.with(account)));
        Files.writeString(directory.resolve("secret"), Tokens.create(new SecureEntropy()));
    }

    /** Each socket stays open until the later ones are bound, so that the ports differ. */
    private static List<Integer> freePorts(int count) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Integer> ports = count == 1 ? new ArrayList<>() : freePorts(count - 1);
            ports.add(socket.getLocalPort());
            return ports;
        }
    }

    Future<?> start() {
        RawClient client = RawClient.http(vertx, clientOptions());
        return Future.all(IntStream.range(0, NODES).mapToObj(this::start).toList())
                .compose(ready -> awaitVoters(client))
                .eventually(client::close);
    }

    /** Until all founders vote, a new cluster needs each of them for conditional writes. */
    private Future<Void> awaitVoters(RawClient client) {
        return client.clusterStatus()
                .compose(status -> status.getJsonArray("nodes").stream()
                                .map(node -> ((JsonObject) node)
                                        .getJsonObject("voting", new JsonObject())
                                        .getString("state"))
                                .allMatch(VotingStatus.READY::equals)
                        ? Future.succeededFuture()
                        : vertx.timer(TIMERS.tickMillis()).compose(due -> awaitVoters(client)));
    }

    Future<?> start(int index) {
        return Node.start(vertx, config(index), false, 1, TIMERS).andThen(started -> nodes[index] = started.result());
    }

    Future<?> stop(int index) {
        return nodes[index].stop();
    }

    KvClientOptions clientOptions() {
        return KvClientOptions.of(
                        IntStream.range(0, NODES).mapToObj(this::address).toList())
                .token(token)
                .timeout(TIMEOUT);
    }

    private KvorumConfig config(int index) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", id(index));
        settings.put("node.dataDir", directory.toAbsolutePath().toString());
        settings.put("http.port", ports.get(index).toString());
        settings.put("cluster.name", "training");
        settings.put(
                "cluster.peers",
                IntStream.range(0, NODES)
                        .mapToObj(i -> id(i) + "=" + address(i))
                        .collect(Collectors.joining(",")));
        settings.put("quorum.timeoutMs", "20000");
        settings.put("quorum.maxTimeoutMs", Long.toString(TIMEOUT.toMillis()));
        settings.put("quorum.peerTimeoutMs", "10000");
        settings.put(
                "access.accountsFile",
                directory.resolve("accounts.json").toAbsolutePath().toString());
        settings.put(
                "access.clusterSecretFile",
                directory.resolve("secret").toAbsolutePath().toString());
        return ConfigLoader.load(Optional.empty(), Map.of(), settings);
    }

    private static String id(int index) {
        return "training-" + (index + 1);
    }

    private String address(int index) {
        return new Address(Address.LOOPBACK, ports.get(index)).toString();
    }
}
