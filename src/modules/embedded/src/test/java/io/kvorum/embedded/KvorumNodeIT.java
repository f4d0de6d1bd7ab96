package io.kvorum.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The node of the relocated jar, with the original Netty, Vert.x and Jackson beside it on the class path. */
class KvorumNodeIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** Threads that the JDK starts once, for all who need them. */
    private static final String OF_THE_JDK =
            "Keep-Alive-.*|Cleaner-.*|ForkJoinPool.*|process reaper.*|Attach Listener|CompletableFutureDelayScheduler";

    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private final Map<Object, Object> propertiesBefore = Map.copyOf(System.getProperties());

    @AfterEach
    void nothing_is_left_behind() {
        await().atMost(PATIENCE).pollInSameThread().untilAsserted(() -> assertThat(
                        Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> !thread.getName().matches(OF_THE_JDK))
                // On Windows, the JDK watches the DNS settings in a thread without a name.
                .filteredOn(thread -> !thread.getClass().getName().startsWith("sun.net.dns."))
                .isSubsetOf(threadsBefore));
        assertThat(System.getProperties().keySet())
                .filteredOn(name -> !name.equals("user.timezone"))
                .isSubsetOf(propertiesBefore.keySet());
    }

    @Test
    void nodes_of_one_process_share_nothing_and_their_temporary_directories_end_with_them() throws IOException {
        List<Path> directories;
        try (KvorumNode one = KvorumNode.start();
                KvorumNode other = KvorumNode.start()) {
            put(one, "/kv/greeting");

            assertThat(one.url()).isEqualTo("http://127.0.0.1:" + one.port());
            assertThat(get(one, "/kv/greeting")).contains("hello");
            assertThat(get(other, "/kv")).doesNotContain("greeting");
            assertThat(get(one, "/metrics")).contains("kvorum_keys 1", "jvm_memory_used_bytes");
            assertThat(get(one, "/console/")).startsWithIgnoringCase("<!doctype html>");
            assertThat(List.of("preact.js", "hooks.js", "uplot.js", "uplot.css"))
                    .allSatisfy(library ->
                            assertThat(get(one, "/console/lib/" + library)).isNotEmpty());
            directories = List.of(one.dataDir(), other.dataDir());
            assertThat(directories)
                    .allSatisfy(directory -> assertThat(directory).isNotEmptyDirectory());
        }
        assertThat(directories).allSatisfy(directory -> assertThat(directory).doesNotExist());
    }

    @Test
    void a_given_directory_has_one_node_at_a_time_and_keeps_the_data_through_a_change_of_engine(@TempDir Path directory)
            throws IOException {
        KvorumNode.Builder builder = KvorumNode.builder().dataDir(directory);
        KvorumNode first = builder.start();
        put(first, "/kv/greeting");
        assertThatIllegalStateException()
                .isThrownBy(builder::start)
                .withMessageContainingAll(
                        "node1 did not start", directory.toRealPath().toString());

        Thread.currentThread().interrupt();
        first.close();
        assertThat(Thread.interrupted()).isTrue();
        first.close();

        try (KvorumNode second = builder.set("storage.engine", "disk").start()) {
            assertThat(directory.resolve("node1/table-1")).isNotEmptyDirectory();
            assertThat(get(second, "/kv/greeting")).contains("hello");
        }
    }

    @Test
    void nodes_of_one_process_form_a_cluster() throws IOException {
        try (KvorumNode a = KvorumNode.builder().id("a").set("quorum.n", "2").start();
                KvorumNode b = KvorumNode.builder()
                        .id("b")
                        .set("quorum.n", "2")
                        .set("cluster.join", "localhost:" + a.port())
                        .start()) {
            await().atMost(PATIENCE)
                    .pollInSameThread()
                    .ignoreExceptions()
                    .untilAsserted(() -> put(a, "/kv/greeting?w=2"));

            assertThat(get(b, "/kv/greeting")).contains("hello");
        }
    }

    @Test
    void a_port_that_is_taken_is_named_and_the_node_logs_by_the_slf4j_of_the_application() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.kvorum");
        logger.addAppender(log);
        try (KvorumNode node = KvorumNode.start()) {
            assertThatIllegalStateException()
                    .isThrownBy(KvorumNode.builder().port(node.port())::start)
                    .withMessageContainingAll("did not start", Integer.toString(node.port()));
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).anyMatch(event -> event.getFormattedMessage().startsWith("The data directory is"));
    }

    @Test
    void wrong_settings_are_named_all_at_once() {
        assertThatIllegalArgumentException()
                .isThrownBy(KvorumNode.builder().set("wal.fsinc", "never").set("quorum.n", "many")::start)
                .withMessageContainingAll("wal.fsinc", "wal.fsync", "quorum.n", "many");
        assertThatIllegalArgumentException()
                .isThrownBy(KvorumNode.builder().port(-1)::start)
                .withMessageContaining("http.port");
    }

    private static void put(KvorumNode node, String path) throws IOException {
        HttpURLConnection connection = connect(node, path);
        connection.setRequestMethod("PUT");
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        connection.getOutputStream().write("{\"value\":\"hello\"}".getBytes(StandardCharsets.UTF_8));
        assertThat(connection.getResponseCode()).isEqualTo(200);
        connection.disconnect();
    }

    private static String get(KvorumNode node, String path) throws IOException {
        try (var body = connect(node, path).getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Not by {@code HttpClient}, whose threads cannot be ended in Java 17. */
    private static HttpURLConnection connect(KvorumNode node, String path) throws IOException {
        return (HttpURLConnection) URI.create(node.url() + path).toURL().openConnection();
    }
}
