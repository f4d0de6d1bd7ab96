package io.kvorum.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages.CancelMove;
import io.kvorum.bus.CoordinatorMessages.SetLayout;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.http.ApiFixture;
import io.kvorum.replication.Layout;
import io.kvorum.replication.moves.LayoutRequest;
import io.kvorum.replication.moves.MovePlan;
import io.kvorum.testing.RawHttp;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayoutRoutesTest {
    private static ApiFixture api;

    @BeforeAll
    static void start() {
        api = ApiFixture.serving("quorum.n=3");
    }

    @AfterAll
    static void stop() {
        api.close();
    }

    @BeforeEach
    void answer() {
        api.asked.clear();
        Layout layout = api.view().layout();
        NodeStatus full = NodeStatus.builder("up", 1)
                .version("1")
                .level(1L)
                .keys(0L)
                .diskUsedBytes(0L)
                .diskFreeBytes(1000L)
                .memoryUsedBytes(70L)
                .memoryLimitBytes(100L)
                .build();
        MovePlan plan = new MovePlan(layout, layout, List.of(new MovePlan.NodePlan("node1", 0.6, 1, 0.4, 40, full)));
        api.coordinateWith(message -> Future.succeededFuture(message instanceof SetLayout ? plan : api.view()));
    }

    @Test
    void a_dry_run_passes_the_request_on_and_tells_why_it_does_not_fit() {
        JsonObject plan = api.sendBody(
                        "POST",
                        "/cluster/layout",
                        "{\"n\":2,\"w\":null,\"zones\":false,\"members\":[\"a\"],\"dryRun\":true}")
                .json();

        assertThat(api.asked).contains(new SetLayout(new LayoutRequest(2, null, null, false, List.of("a")), true));
        assertThat(plan.getMap())
                .containsEntry("elected", false)
                .containsEntry("fits", false)
                .containsEntry("copiesMoved", 0.4);
        assertThat(plan.getString("detail")).contains("node1 would hold");
        assertThat(plan.getJsonArray("nodes").getJsonObject(0).getMap())
                .containsEntry("memoryUsedBytes", 70)
                .containsEntry("memoryPeakBytes", 110)
                .containsEntry("memoryLimitBytes", 100);
    }

    @Test
    void cancel_answers_with_the_layout() {
        JsonObject layout = api.send("POST", "/cluster/layout/cancel").json();

        assertThat(api.asked).containsExactly(new CancelMove());
        assertThat(layout).isEqualTo(api.send("GET", "/cluster/layout").json());
        assertThat(layout.getJsonObject("present").getMap())
                .containsEntry("n", 3)
                .containsEntry("zones", false);
        assertThat(layout.getMap())
                .containsEntry("next", null)
                .containsEntry("wanted", null)
                .containsEntry("waiting", null);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"dryRun\":true} | No changes were requested",
                "{\"members\":null} | No changes were requested",
                "{\"n\":65} | between 1 and 64, got 65",
                "{\"n\":4294967299} | between 1 and 64, got 4294967299",
                "{\"w\":0} | between 1 and 64, got 0",
                "{\"zones\":\"on\"} | must be true or false",
                "{\"members\":\"a,b\"} | a non-empty array of node ids",
                "{\"members\":[]} | a non-empty array of node ids",
                "{\"members\":[null]} | a non-empty array of node ids",
                "{\"members\":[\"a b\"]} | A node id must be",
            })
    void bad_bodies_are_refused_with_the_expected_form(String body, String expected) {
        RawHttp.Response answer = api.sendBody("POST", "/cluster/layout", body);

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.json().getString("detail")).contains(expected);
        assertThat(api.asked).isEmpty();
    }
}
