package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.KvConnection;
import io.kvorum.client.KvMirror;
import io.kvorum.testing.Http;
import io.kvorum.testing.TestNodes;
import io.vertx.core.Future;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
            arguments.add(Files.writeString(directory.resolve(example.group(2) + ".java"), example.group(1))
                    .toString());
        }
        assertThat(names)
                .as("each example has a test here")
                .containsExactly(
                        "Plain", "Report", "Nightly", "Scheduler", "Orders", "Seats", "Shop", "Flags", "Workers");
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

    /** Calls the only method of an example, and waits if it returns a future. */
    private static Object run(String example, Object... arguments) throws ReflectiveOperationException {
        Method method = Stream.of(examples.loadClass(example).getDeclaredMethods())
                .filter(any -> !any.isSynthetic())
                .findFirst()
                .orElseThrow();
        method.setAccessible(true);
        Object result = method.invoke(null, arguments);
        return result instanceof Future<?> future ? await(future) : result;
    }

    @Test
    void plain_java() throws Exception {
        assertThat(run("Plain", nodes.address("node2"))).isEqualTo("new world");
    }

    @Test
    void lock() throws Exception {
        List<Long> tokens = new ArrayList<>();
        run("Report", kv, (LongConsumer) tokens::add);
        run("Report", kv, (LongConsumer) tokens::add);
        assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    }

    @Test
    void job_that_runs_once() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        run("Nightly", kv, (Runnable) runs::incrementAndGet);
        run("Nightly", kv, (Runnable) runs::incrementAndGet);
        assertThat(runs).hasValue(1);
    }

    @Test
    void the_leadership_passes_when_a_program_closes_its_connection() throws Exception {
        List<String> told = new CopyOnWriteArrayList<>();
        List<String> observed = new CopyOnWriteArrayList<>();
        KvElection election = KvSharedData.create(kv).election("scheduler");
        LeaderObserver observer = election.observe(
                leader -> observed.add(leader.map(Leader::holder).orElse("")));
        Candidate second;
        try (KvConnection first = KvClient.connect(KvClientOptions.of(nodes.address("node3")))) {
            // A listener may block.
            LongConsumer start =
                    token -> told.add("a starts " + first.get("ready").text());
            run("Scheduler", first, "a", start, (Runnable) () -> told.add("a stops"));
            Awaitility.await().until(() -> observed.contains("a") && !told.isEmpty());
            second = (Candidate) run("Scheduler", kv, "b", (LongConsumer) token -> told.add("b starts"), (Runnable)
                    () -> told.add("b stops"));
        }
        Awaitility.await().until(() -> second.isLeader() && observed.contains("b"));
        assertThat(kv.await(election.leader())).map(Leader::holder).hasValue("b");
        kv.await(second.close());
        kv.await(observer.close());
        assertThat(told).containsExactly("a starts yes", "a stops", "b starts", "b stops");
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
        try (KvMirror flags = (KvMirror) run("Flags", kv)) {
            assertThat(flags.text("flags/checkout")).isEqualTo("off");
            kv.put("flags/checkout", "on");
            Awaitility.await().until(() -> "on".equals(flags.text("flags/checkout")));
        }
    }

    @Test
    void a_worker_is_present_until_its_key_expires() throws Exception {
        try (KvConnection first = KvClient.connect(KvClientOptions.of(nodes.address("node2")))) {
            KvMirror workers = (KvMirror) run("Workers", first, "a", "host-a");
            try (KvConnection second = KvClient.connect(KvClientOptions.of(nodes.address("node3")))) {
                KvMirror same = (KvMirror) run("Workers", second, "b", "host-b");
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
        Router shop = (Router) run("Shop", vertx, KvClient.eventBus(vertx, node));
        int port = await(vertx.createHttpServer().requestHandler(shop).listen(0, "127.0.0.1"))
                .actualPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/cart"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
    }
}
