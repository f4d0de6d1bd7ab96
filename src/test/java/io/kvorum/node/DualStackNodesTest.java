package io.kvorum.node;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.cli.server.NodeLauncher;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.PutOptions;
import io.kvorum.config.SocketTransport;
import io.kvorum.testing.Configs;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NeedsIpv6;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes that listen on IPv4, on IPv6 and on both. */
@NeedsIpv6
class DualStackNodesTest {
    private final Vertx vertx = NodeLauncher.newVertx(SocketTransport.AUTO, 1);
    private final List<Future<Node>> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    private TestAuthority authority;

    @AfterEach
    void stop() {
        await(Future.join(nodes.stream()
                .filter(Future::succeeded)
                .map(node -> node.result().stop())
                .toList()));
        await(vertx.close());
    }

    @Test
    void peers_a_joiner_and_clients_reach_each_other_over_tls_whichever_address_refuses() throws UnknownHostException {
        assumeTrue(
                List.of(InetAddress.getAllByName("localhost")).containsAll(List.of(InetAddress.getAllByName("::1"))),
                "The test needs the line \"::1 localhost\" in the hosts file");
        authority = new TestAuthority(directory);
        List<Integer> ports = FreePorts.allocate(3);
        String onIpv4 = "localhost:" + ports.get(0);
        String onIpv6 = "localhost:" + ports.get(1);
        String onBoth = "[::1]:" + ports.get(2);

        start("node1", "127.0.0.1", onIpv4, "cluster.peers=node2=" + onIpv6);
        start("node2", "::1", onIpv6, "cluster.peers=node1=" + onIpv4);
        await(Future.all(nodes));
        awaitWrite(onIpv4, 2);
        // The image listens on 0.0.0.0, and must be reachable where pods have only IPv6 addresses.
        start("node3", "0.0.0.0", onBoth, "cluster.join=" + onIpv6);
        await(Future.all(nodes));

        for (String endpoint : List.of(onIpv4, onIpv6, onBoth)) {
            awaitWrite(endpoint, 3);
        }
    }

    private void start(String id, String host, String advertised, String cluster) {
        TestAuthority.Issued certificate =
                authority.node(id, names -> names.addSanDnsName("localhost").addSanIpAddress("::1"));
        List<String> settings = new ArrayList<>(authority.settings("required", certificate));
        settings.addAll(List.of(
                "node.id=" + id,
                "node.dataDir=" + directory.resolve("data"),
                "http.host=" + host,
                "http.port=" + advertised.substring(advertised.lastIndexOf(':') + 1),
                "http.advertised=" + advertised,
                "access.refuseOpen=false",
                "access.clusterSecretFile=" + TestAccounts.write(directory.resolve(id + ".secret"), "s".repeat(32)),
                "quorum.n=3",
                cluster));
        nodes.add(Node.start(vertx, Configs.of(settings.toArray(String[]::new)), false));
    }

    /** Waits until a write through the endpoint reaches that many replicas. */
    private void awaitWrite(String endpoint, int replicas) {
        KvClient client = KvClient.http(vertx, KvClientOptions.of(endpoint).authorities(authority.file()));
        Awaitility.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
            await(client.put("k", Value.text(endpoint), PutOptions.DEFAULT.w(replicas)));
            assertThat(await(client.get("k")).text()).isEqualTo(endpoint);
        });
        await(client.close());
    }
}
