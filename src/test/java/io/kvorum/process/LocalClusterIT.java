package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.kvorum.testing.ClassArchive;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.Java;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script that starts three nodes for people who try Kvorum. */
@NeedsPosix
class LocalClusterIT {
    @TempDir
    private Path directory;

    private final int port = FreePorts.allocateRange(3);
    private String flags = "";
    private String javaOptions = "";
    private Path jar = Java.kvorumJar();
    private String java = Java.executable();

    @AfterEach
    void kill() throws Exception {
        localCluster("kill");
    }

    private Program.Result localCluster(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "CLUSTER_JAR=" + jar,
                "CLUSTER_JAVA=" + java,
                "CLUSTER_DATA_DIR=" + directory,
                "CLUSTER_BASE_PORT=" + port,
                "CLUSTER_FLAGS=" + flags,
                "JDK_JAVA_OPTIONS=" + javaOptions,
                "deploy/local-cluster"));
        command.addAll(List.of(arguments));
        return Program.run(command.toArray(String[]::new));
    }

    private void makeStartsCheap() {
        javaOptions = "-XX:TieredStopAtLevel=1 \"" + ClassArchive.flag() + "\"";
    }

    private void succeeds(String... arguments) throws Exception {
        Program.Result ended = localCluster(arguments);
        assertThat(ended.status()).as(ended.output()).isZero();
    }

    @Test
    @Tag("long")
    void one_node_is_stopped_and_killed_and_started_while_the_others_go_on() throws Exception {
        makeStartsCheap();
        succeeds("start");
        for (int node = 0; node < 3; node++) {
            NodeApi.Response serving = NodeApi.onLoopback(port + node).getPath("/health/serving");
            assertThat(serving.status()).as(serving::text).isEqualTo(200);
        }
        String pid = Files.readString(directory.resolve("node3.pid")).strip();
        // They outlive the terminal that started them.
        assertThat(Program.run("sh", "-c", "kill -s HUP " + pid).status()).isZero();

        succeeds("stop", "node2");
        assertThat(localCluster("status", "node2").output()).contains("node2 is not running");
        succeeds("status", "node1", "node3");
        succeeds("kill", "node1");
        assertThat(localCluster("status").output())
                .contains("node1 is not running", "node2 is not running", "node3 is ready");
        succeeds("start", "node1");
        succeeds("restart", "node2");
        succeeds("status");

        assertThat(directory.resolve("node2.log")).content().contains("Stopped cleanly");
        assertThat(directory.resolve("node1.log")).content().doesNotContain("is stopping");
        assertThat(directory.resolve("node3.log")).content().doesNotContain("is stopping");
        succeeds("stop");
    }

    @Test
    @Tag("long")
    @Tag("deploy")
    void a_start_of_nodes_that_refuse_each_other_succeeds_and_says_that_they_do_not_serve() throws Exception {
        makeStartsCheap();
        flags = "--set cluster.name={id}";

        Program.Result ended = localCluster("start");

        assertThat(ended.status()).as(ended.output()).isZero();
        assertThat(ended.output()).contains("node1 is not serving yet", "node3 is not serving yet");
    }

    @Test
    @Tag("deploy")
    void a_node_that_there_is_not_is_an_error_and_stops_nothing() throws Exception {
        Program.Result ended = localCluster("stop", "node1", "node4");

        assertThat(ended.status()).isEqualTo(2);
        assertThat(ended.output()).contains("\"node4\"", "node1 node2 node3");
    }

    /** A node trains only after its first minute, and on a machine with 4 GB, of which one is free. */
    @Test
    @Tag("long")
    @Tag("full")
    void a_running_node_makes_the_class_archive_for_its_next_start() throws Exception {
        jar = Files.copy(jar, directory.resolve("kvorum.jar"));
        Path log = directory.resolve("node1.log");
        succeeds("start", "node1");

        await().atMost(Duration.ofMinutes(12)).until(() -> Files.readString(log).contains(" class archive"));

        assertThat(log).content().contains("Created the class archive");
        succeeds("restart", "node1");
        String pid = Files.readString(directory.resolve("node1.pid")).strip();
        assertThat(Files.readString(Path.of("/proc", pid, "maps")))
                .contains(directory.resolve("kvorum.jsa").toString());
    }

    @ParameterizedTest
    @CsvSource({"0,true", "1,false"})
    @Tag("deploy")
    void a_node_gets_the_aot_cache_only_if_a_jvm_starts_with_it(int trialStatus, boolean getsCache) throws Exception {
        jar = Files.setLastModifiedTime(Files.createFile(directory.resolve("kvorum.jar")), FileTime.fromMillis(0));
        Path cache = Files.createFile(directory.resolve("kvorum.aot"));
        Path printsArguments =
                Files.writeString(directory.resolve("java"), "#!/bin/sh\necho \"$@\"\nexit " + trialStatus);
        java = Files.setPosixFilePermissions(printsArguments, PosixFilePermissions.fromString("rwx------"))
                .toString();

        String output = localCluster("start", "node1").output();

        assertThat(output).contains("server --id node1");
        assertThat(output.contains("-XX:AOTCache=" + cache)).as(output).isEqualTo(getsCache);
    }
}
