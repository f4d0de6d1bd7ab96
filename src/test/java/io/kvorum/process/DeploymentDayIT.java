package io.kvorum.process;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvMirror;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.recipe.KvSharedData;
import io.kvorum.recipe.LeaderListener;
import io.kvorum.recipe.LockOptions;
import io.kvorum.testing.FakeNameServer;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.NeedsPosix;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two instances of an application, each with a mirror, a candidate and a counter, run through a deployment. Each node is replaced by a proxy
 * and returns at a new address. Then all are killed at once, and only proxies answer until the lead is lost.
 */
@Tag("long")
@NeedsLoopbackAliases
@NeedsPosix
class DeploymentDayIT {
    private static final LockOptions BRIEF =
            LockOptions.DEFAULT.lease(Duration.ofSeconds(3)).margin(Duration.ofSeconds(1));

    private final FakeNameServer dns = new FakeNameServer();
    private final Vertx vertx = dns.vertx();
    private final int port = FreePorts.allocate(1).get(0);
    private final List<Pod> pods = List.of(new Pod(1, 404), new Pod(2, 502), new Pod(3, 403));
    private final List<Application> applications = new ArrayList<>();
    private final List<Long> tokens = new CopyOnWriteArrayList<>();
    private final List<Long> sums = new CopyOnWriteArrayList<>();
    private final List<Throwable> surprises = new CopyOnWriteArrayList<>();

    /** Adds that are under way, were acknowledged, or have an unknown outcome. */
    private final AtomicLong mayHaveCounted = new AtomicLong();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        pods.stream().filter(pod -> pod.process != null).forEach(pod -> pod.process.close());
        dns.close();
    }

    @Test
    void an_application_outlasts_new_addresses_proxies_and_the_death_of_all_nodes() throws IOException {
        startAtNewAddresses(pods);
        applications.addAll(List.of(new Application(), new Application()));
        awaitWorking("morning");

        for (Pod pod : pods) {
            pod.process.terminate();
            pod.process.awaitExit();
            pod.leaveToProxy();
            awaitWorking("without " + pod.name);
            startAtNewAddresses(List.of(pod));
        }
        awaitWorking("noon");

        pods.forEach(pod -> pod.process.kill());
        pods.forEach(Pod::leaveToProxy);
        for (Application application : applications) {
            eventually("the outage is noticed", () -> !application.leads && !application.flags.isCurrent());
            assertThat(application.flags.text("flags/time")).isEqualTo("noon");
            awaitFailure(application.client.get("flags/time"), UnavailableException.class);
        }
        startAtNewAddresses(pods);
        awaitWorking("evening");

        assertThat(surprises).isEmpty();
        assertThat(tokens).hasSizeGreaterThan(1).isSorted().doesNotHaveDuplicates();
        // A lost add would repeat a sum, and one that counted twice would exceed the attempts.
        assertThat(List.copyOf(sums)).doesNotHaveDuplicates().allMatch(sum -> sum <= mayHaveCounted.get());
    }

    private void startAtNewAddresses(List<Pod> moved) throws IOException {
        moved.forEach(pod -> pod.starts++);
        Path hosts = Files.write(
                directory.resolve("hosts.new"),
                pods.stream().map(pod -> pod.address() + " " + pod.name).toList());
        Files.move(hosts, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
        moved.forEach(Pod::start);
        for (Pod pod : moved) {
            KvClient direct = KvClient.http(vertx, KvClientOptions.of(pod.address() + ":" + port));
            eventually(pod.name + " serves", () -> {
                assertThat(pod.process.isAlive()).as(pod.process::output).isTrue();
                return succeeds(direct.add("probe", 1));
            });
            await(direct.close());
        }
    }

    private void awaitWorking(String time) {
        eventually("a write, " + time, () -> succeeds(applications.get(0).client.put("flags/time", time)));
        for (Application application : applications) {
            long before = application.counted.get();
            eventually("the mirror, " + time, () -> time.equals(application.flags.text("flags/time")));
            eventually("the counter, " + time, () -> application.counted.get() > before);
        }
        eventually(
                "one leader, " + time,
                () -> applications.stream()
                                .filter(application -> application.leads)
                                .count()
                        == 1);
    }

    private static boolean succeeds(Future<?> call) {
        return await(call.map(true).otherwise(false));
    }

    private static void eventually(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .until(condition);
    }

    private final class Pod {
        private final int number;
        private final int proxyStatus;
        private final String name;
        private int starts;
        private KvorumProcess process;

        Pod(int number, int proxyStatus) {
            this.number = number;
            this.proxyStatus = proxyStatus;
            this.name = "kv" + number + ".test";
        }

        String address() {
            return "127.1." + starts + "." + number;
        }

        String endpoint() {
            return name + ":" + port;
        }

        void start() {
            dns.set(name, address());
            String peers = pods.stream()
                    .filter(peer -> peer.number != number)
                    .map(peer -> "node" + peer.number + "=" + peer.endpoint())
                    .collect(Collectors.joining(","));
            String command = "server --id node%s --addr %s:%s --peers %s --data-dir data --set http.advertised=%s"
                    .formatted(number, address(), port, peers, endpoint());
            process = KvorumProcess.run(
                    Java.kvorumJar(),
                    directory,
                    List.of(command.split(" ")),
                    Map.of("JAVA_TOOL_OPTIONS", "-Djdk.net.hosts.file=hosts"));
        }

        /** The proxy stays for good, so a client that keeps the address never gets an error from its connections. */
        void leaveToProxy() {
            eventually(
                    "the address is free",
                    () -> succeeds(vertx.createHttpServer()
                            .requestHandler(request -> request.response()
                                    .setStatusCode(proxyStatus)
                                    .end("{\"code\":\"not_found\"}"))
                            .listen(port, address())));
        }
    }

    private final class Application implements LeaderListener {
        private final KvClient client = KvClient.http(
                vertx,
                KvClientOptions.of(pods.stream().map(Pod::endpoint).toList())
                        .batching(true)
                        .routeByKey(true));
        private final KvMirror flags = client.mirror("flags/");
        private final AtomicLong counted = new AtomicLong();
        private volatile boolean leads;

        Application() {
            KvSharedData.create(vertx, client).election("mailer").campaign(BRIEF, this);
            count();
        }

        private void count() {
            mayHaveCounted.incrementAndGet();
            client.add("visits", 1).onComplete(added -> {
                if (added.succeeded()) {
                    sums.add(added.result().value());
                    counted.incrementAndGet();
                } else if (added.cause() instanceof UnavailableException) {
                    mayHaveCounted.decrementAndGet();
                } else if (!(added.cause() instanceof UnknownOutcomeException)) {
                    surprises.add(added.cause());
                }
                vertx.setTimer(50, due -> count());
            });
        }

        @Override
        public void elected(long token) {
            tokens.add(token);
            leads = true;
        }

        @Override
        public void revoked(String reason) {
            leads = false;
        }
    }
}
