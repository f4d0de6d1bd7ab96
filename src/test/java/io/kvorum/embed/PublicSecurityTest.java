package io.kvorum.embed;

import static io.kvorum.embed.Answers.JSON;

import io.kvorum.testing.ApiBaseline;
import io.kvorum.testing.Http;
import io.kvorum.testing.LoggedLines;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import io.kvorum.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node with TLS and accounts adds to answers, metrics and the log is all there as it was released. */
class PublicSecurityTest {
    private static final String AUTHORIZATION = "Authorization";

    @TempDir
    private Path directory;

    @Test
    void refusals_metrics_and_the_audit_trail_have_all_that_they_had_in_the_release() {
        TestAccounts accounts = new TestAccounts(directory.resolve("accounts.json"));
        String admin = accounts.bearer("admin", "admin");
        String shop = accounts.bearer("shop", "read:shop/");
        TestAuthority authority = new TestAuthority(directory.resolve("certs"));
        List<String> settings = new ArrayList<>(authority.settings("optional", authority.node("node1")));
        settings.add(accounts.setting());

        try (LoggedLines audit = LoggedLines.of("kvorum.audit");
                TestNodes nodes = new TestNodes(directory.resolve("data")).with(settings.toArray(String[]::new))) {
            nodes.startWithoutAwaitingPeers("node1");
            // A node sends its time only once it has reached the level that accepts ids.
            String ready = nodes.url("node1", "/health/ready");
            Awaitility.await().until(() -> Http.get(ready).header("X-Kvorum-Time") != null);
            Answers asked = new Answers(
                    nodes.vertx("node1"), URI.create(nodes.url("node1", "/")).getPort());
            asked.http("GET /kv/shop/a of nobody", JSON, "");
            asked.http("GET /kv/shop/a of a stranger", JSON, "", AUTHORIZATION, "Bearer wrong");
            asked.http("GET /kv/shop/a of a reader", JSON, "", AUTHORIZATION, shop);
            asked.http("PUT /kv/shop/a of a reader", JSON, "{\"value\":\"one\"}", AUTHORIZATION, shop);
            asked.http("GET /health/ready of nobody", JSON, "");
            asked.http("POST /cluster/leave of an admin", JSON, "{\"id\":\"none\"}", AUTHORIZATION, admin);
            JsonObject status = Http.get(nodes.url("node1", "/cluster/status"), AUTHORIZATION, admin)
                    .json();
            Object digest = status.getJsonArray("nodes").getJsonObject(0).getValue("accounts");
            asked.add("a member's status", new JsonObject().put("accounts", digest));
            for (String line : audit.all()) {
                JsonObject event = new JsonObject(line.substring(line.indexOf('{')));
                asked.add("audit event " + event.getString("event"), event);
            }

            List<String> offered = new ArrayList<>(asked.lines());
            Answers.series(Http.get(nodes.url("node1", "/metrics"), AUTHORIZATION, admin)
                            .body())
                    .stream()
                    .filter(series -> series.matches("kvorum_(tls|access)_.*"))
                    .forEach(offered::add);
            ApiBaseline.assertStillOffered(offered, "security");
        }
    }
}
