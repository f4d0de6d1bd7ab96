package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.KvMirror;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.CookieManager;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles the recipes and the client's example in plain Java, and runs them against three nodes. One test takes the first node away,
 * and none needs it back.
 */
class RecipesDocumentationTest {
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?class (\\w+).*?)```", Pattern.DOTALL);

    /** The recipes leave out their imports. */
    private static final String IMPORTS = Stream.of(
                    "io.kvorum.client.*",
                    "io.kvorum.recipe.*",
                    "io.kvorum.version.Value",
                    "io.vertx.core.*",
                    "io.vertx.core.shareddata.*",
                    "io.vertx.ext.web.Router",
                    "io.vertx.ext.web.handler.SessionHandler",
                    "java.time.Duration",
                    "java.util.concurrent.CompletionStage",
                    "java.util.function.Function")
            .map(name -> "import " + name + ";")
            .collect(Collectors.joining());

    @TempDir
    private static Path directory;

    private static URLClassLoader examples;
    private static TestNodes nodes;
    private static KvConnection kv;

    @BeforeAll
    static void start() throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-encoding", "UTF-8", "-classpath", System.getProperty("java.class.path")));
        List<String> names = new ArrayList<>();
        Matcher example =
                EXAMPLE.matcher(plainJavaSection() + Files.readString(Path.of("src/docs/develop/vertx-recipes.md")));
        while (example.find()) {
            names.add(example.group(2));
            arguments.add(Files.writeString(directory.resolve(example.group(2) + ".java"), IMPORTS + example.group(1))
                    .toString());
        }
        assertThat(names)
                .as("each example has a test here")
                .containsExactly("Plain", "Report", "Orders", "Seats", "Shop", "Flags", "Workers");
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        examples = new URLClassLoader(new URL[] {directory.toUri().toURL()});

        nodes = new TestNodes(directory);
        nodes.start(3);
        for (String id : List.of("node1", "node2", "node3")) {
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Http.put(nodes.url(id, "/kv/ready"), "yes", "If-None-Match", "*")
                                    .status()
                            == 412);
        }
        kv = KvClient.connect(KvClientOptions.of(nodes.address("node1"), nodes.address("node2")));
    }

    private static String plainJavaSection() throws IOException {
        String page = Files.readString(Path.of("src/docs/develop/vertx.md"));
        int start = page.indexOf("## Blocking calls");
        return page.substring(start, page.indexOf("\n## ", start));
    }

    @AfterAll
    static void stop() throws IOException {
        kv.close();
        nodes.close();
        examples.close();
    }

    /** Calls the only method of an example. */
    private static Object call(String example, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(examples.loadClass(example).getDeclaredMethods())
                .filter(any -> !any.isSynthetic())
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        return method.invoke(null, arguments);
    }

    /** Calls an example on the event loop of a verticle, and yields the result of its future. */
    private static Future<Object> inVerticle(Vertx vertx, String example, Object... arguments) {
        Promise<Object> result = Promise.promise();
        return vertx.deployVerticle(context -> ((Future<?>) call(example, arguments)).onSuccess(result::complete))
                .compose(deployed -> result.future());
    }

    private static Object run(String example, Object... arguments) {
        return await(inVerticle(kv.vertx(), example, arguments));
    }

    @Test
    void plain_java() throws Exception {
        assertThat(call("Plain", nodes.address("node2"))).isEqualTo("new world");
    }

    private static Future<Object> report(Function<Long, Future<?>> write) {
        return inVerticle(
                kv.vertx(), "Report", KvSharedData.create(kv.vertx(), kv.client()), write.andThen(Future::mapEmpty));
    }

    @Test
    void lock() {
        List<Long> tokens = new CopyOnWriteArrayList<>();
        await(report(token -> Future.succeededFuture(tokens.add(token))));
        await(report(token -> Future.succeededFuture(tokens.add(token))));
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    void the_lock_s_example_passes_on_a_loss_and_releases_after_a_failure() {
        awaitFailure(report(token -> kv.client().delete("lock:report")), KvLockLostException.class);
        awaitFailure(
                report(token -> Future.succeededFuture(Math.negateExact(Long.MIN_VALUE))), ArithmeticException.class);
        assertThat(kv.get("lock:report").found()).isFalse();
    }

    private static Candidate campaign(KvConnection connection, String holder, List<String> told) {
        KvElection election = KvSharedData.create(connection).election("scheduler");
        return election.campaign(LockOptions.DEFAULT.holder(holder), new LeaderListener() {
            @Override
            public void elected(long token) {
                // The listener of a connection may block.
                told.add(holder + " starts " + connection.get("ready").text());
            }

            @Override
            public void revoked(String reason) {
                told.add(holder + " stops");
            }
        });
    }

    @Test
    void the_leadership_passes_when_a_program_closes_its_connection() {
        List<String> told = new CopyOnWriteArrayList<>();
        List<String> observed = new CopyOnWriteArrayList<>();
        KvElection election = KvSharedData.create(kv).election("scheduler");
        LeaderObserver observer = election.observe(
                leader -> observed.add(leader.map(Leader::holder).orElse("")));
        Candidate second;
        try (KvConnection first = KvClient.connect(KvClientOptions.of(nodes.address("node3")))) {
            campaign(first, "a", told);
            Awaitility.await().until(() -> observed.contains("a") && !told.isEmpty());
            second = campaign(kv, "b", told);
        }
        Awaitility.await().until(() -> told.contains("b starts yes") && observed.contains("b"));
        assertThat(kv.await(election.leader())).map(Leader::holder).hasValue("b");
        kv.await(second.close());
        kv.await(observer.close());
        assertThat(told).containsExactly("a starts yes", "a stops", "b starts yes", "b stops");
        assertThat(kv.await(election.leader())).isEmpty();
    }

    @Test
    void counter() throws Exception {
        assertThat(run("Orders", KvSharedData.create(kv))).isEqualTo(1L);
        kv.put("counter:orders", "1000");
        assertThat(run("Orders", KvSharedData.create(kv))).isEqualTo(1001L);
    }

    @Test
    void configuration() throws Exception {
        kv.put("flags/checkout", "off");
        try (KvMirror flags = (KvMirror) run("Flags", kv.client())) {
            assertThat(flags.text("flags/checkout")).isEqualTo("off");
            kv.put("flags/checkout", "on");
            Awaitility.await().until(() -> "on".equals(flags.text("flags/checkout")));
        }
    }

    @Test
    void a_worker_is_present_until_its_key_expires() throws Exception {
        try (KvConnection first = KvClient.connect(KvClientOptions.of(nodes.address("node2")))) {
            KvMirror workers = (KvMirror)
                    await(inVerticle(first.vertx(), "Workers", first.vertx(), first.client(), "a", "host-a"));
            try (KvConnection second = KvClient.connect(KvClientOptions.of(nodes.address("node3")))) {
                KvMirror same = (KvMirror)
                        await(inVerticle(second.vertx(), "Workers", second.vertx(), second.client(), "b", "host-b"));
                assertThat(same.asMap()).containsOnlyKeys("workers/a", "workers/b");
            }
            Awaitility.await().until(() -> "host-b".equals(workers.text("workers/b")));
            kv.expire("workers/b", Duration.ofMillis(100));
            Awaitility.await().until(() -> workers.get("workers/b") == null);
        }
    }

    @Test
    void map() throws Exception {
        assertThat(run("Seats", kv.vertx(), kv.client(), 7, "Ada")).isEqualTo("Ada");
        assertThat(run("Seats", kv.vertx(), kv.client(), 7, "Bob")).isEqualTo("Ada");
        assertThat(kv.get("map:seats:~int:7").text()).isEqualTo("Ada");
    }

    @Test
    void a_browser_keeps_its_session_when_one_of_two_shops_goes_down_with_its_node() throws Exception {
        HttpClient browser = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(new CookieManager())
                .build();
        HttpRequest first = cartOfShopIn("node1");
        HttpRequest second = cartOfShopIn("node2");
        HttpResponse.BodyHandler<String> text = HttpResponse.BodyHandlers.ofString();
        assertThat(browser.send(first, text).body()).isEqualTo("Items: 1");
        assertThat(browser.send(second, text).body()).isEqualTo("Items: 2");
        assertThat(browser.send(first, text).body()).isEqualTo("Items: 3");

        nodes.stop("node1");
        assertThatThrownBy(() -> browser.send(first, text)).isInstanceOf(IOException.class);
        assertThat(browser.send(second, text).body()).isEqualTo("Items: 4");
        assertThat(Http.post(second.uri().toString(), "{}").body())
                .as("without the cookie")
                .isEqualTo("Items: 1");
    }

    private static HttpRequest cartOfShopIn(String node) throws ReflectiveOperationException {
        Vertx vertx = nodes.vertx(node);
        Router shop = (Router) call("Shop", vertx, KvClient.eventBus(vertx, node));
        int port = await(vertx.createHttpServer().requestHandler(shop).listen(0, "127.0.0.1"))
                .actualPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/cart"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
    }
}
