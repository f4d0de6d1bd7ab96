package io.kvorum.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk node runs out of file descriptors while RocksDB flushes, which leaves that instance read-only for good. */
@Tag("long")
@NeedsPosix
class NoDescriptorsIT {
    private static final String LARGE = "x".repeat(100_000);

    @Test
    void disk_node_serves_again_by_itself_and_has_lost_nothing(@TempDir Path directory) throws Exception {
        assumeTrue(Program.isInstalled("prlimit"), "prlimit is not installed");
        try (LocalNode node = LocalNode.single(directory)) {
            node.set("storage.engine=disk", "quorum.timeoutMs=15000").start();
            node.awaitReady();
            NodeApi api = node.api();
            assertThat(api.put("first", LARGE).status()).isEqualTo(200);

            limitDescriptors(node, 3);
            int written = 0;
            NodeApi.Response answer = api.put("key0", LARGE);
            while (answer.status() == 200 && written < 500) {
                answer = api.put("key" + ++written, LARGE);
            }
            assertThat(answer.code()).as(answer.text()).isEqualTo("overloaded");
            limitDescriptors(node, 1_024);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> api.put("last", "v").status() == 200);
            for (int i = 0; i < written; i++) {
                assertThat(api.get("key" + i).status()).isEqualTo(200);
            }
            node.process().terminate();
            node.process().awaitExit();
            assertThat(node.process().output()).doesNotContain("may be unreliable", "snapshot at shutdown failed");
        }
    }

    private static void limitDescriptors(LocalNode node, int most) throws Exception {
        assertThat(Program.run("prlimit", "--pid=" + node.process().pid(), "--nofile=" + most + ":")
                        .status())
                .isZero();
    }
}
