package io.kvorum.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.access.Audit;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsNodeTest {
    @Test
    void a_node_says_that_it_speaks_tls_and_its_trail_has_refusals_and_renewals(@TempDir Path directory) {
        TestAuthority authority = new TestAuthority(directory.resolve("certificates"));
        try (TestNodes nodes = new TestNodes(directory);
                LoggedLines trail = LoggedLines.of(Audit.LOGGER)) {
            nodes.with(authority.settings("optional", authority.node("node1")).toArray(String[]::new))
                    .start(1);

            authority.node("node1");
            try (RawHttp caller = new RawHttp(nodes.node("node1").port())) {
                caller.write(new byte[] {22, 3, 1, 0, 4, 1, 0, 0, 0});

                Awaitility.await().untilAsserted(() -> {
                    assertThat(Http.get(nodes.url("node1", "/internal/topology"))
                                    .body())
                            .contains("\"tls\":\"yes\"");
                    assertThat(String.join("\n", trail.all()))
                            .contains("\"event\":\"certificates\"", "\"code\":\"tls_handshake\"");
                });
            }
        }
    }
}
