package io.kvorum.sim.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.request.ListRequest;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a node serves requests from the millisecond in which it reports ready, and fails them quickly if it has no quorum. */
@Tag("medium")
class ReadinessSchedulesTest {
    private static final Tuning FRONT_LOOPS = LongStream.range(0, 100)
            .mapToObj(Tuning::draw)
            .filter(drawn -> drawn.frontLoops() > 0 && drawn.diskPercent() == 0 && !drawn.hasSmallMemory())
            .findFirst()
            .orElseThrow();

    private final MemberScript script = MemberScript.beforeFirstStart().tuned(FRONT_LOOPS);

    private void startOneByOne(int... nodes) {
        for (int at : nodes) {
            script.node(at).start();
            for (int millis = 0; !script.node(at).isUp(); millis++) {
                assertThat(millis).isLessThan(60_000);
                script.advance(1);
            }
        }
    }

    private void startAll() {
        script.start(1, 2, 3);
        script.awaitVoters(1, 2, 3);
    }

    private void crashAllButNode1() {
        startAll();
        script.crash(2, 3);
        script.advance(40_000);
    }

    private Future<?> beginWrite() {
        WriteRequest write = WriteRequest.put("k", Value.text("v"), RequestOptions.NONE, script.deadline());
        return script.node(1).process().request(new CoordinatorMessages.Write(write), SimSettings.TIMEOUT_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void each_node_of_a_new_cluster_accepts_a_write_once_ready(int at) {
        startOneByOne(1);
        script.node(2).start();
        startOneByOne(3);
        script.await("node2 is ready", script.node(2)::isUp);
        assertThat(script.put(at, "k", "v")).isEqualTo("written");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void each_node_accepts_a_write_after_a_full_cluster_restart(int at) {
        startAll();
        script.crash(1, 2, 3);
        startOneByOne(1, 2, 3);
        assertThat(script.put(at, "k", "v")).isEqualTo("written");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put", "create", "read", "list"})
    void a_node_that_was_alone_serves_as_soon_as_a_peer_is_back(String request) {
        crashAllButNode1();
        startOneByOne(2);
        ListRequest list = new ListRequest(RequestOptions.NONE, null, 1, script.deadline());
        switch (request) {
            case "put" -> assertThat(script.put(1, "k", "v")).isEqualTo("written");
            case "create" -> assertThat(script.create(1, "k", "v")).isEqualTo("created");
            case "read" -> assertThat(script.read(1, "k")).isEqualTo("absent");
            default ->
                assertThat(script.requestOrFail(1, new CoordinatorMessages.ListKeys(list)))
                        .isNotNull();
        }
    }

    @Test
    void writes_without_a_quorum_share_their_pings_and_are_soon_refused() {
        crashAllButNode1();
        script.calls().clear();
        List<Future<?>> writes =
                Stream.<Future<?>>generate(this::beginWrite).limit(100).toList();
        script.advance(100);
        assertThat(writes).allSatisfy(write -> assertThat(write.cause()).hasMessageContaining("Not responding: "));
        assertThat(script.calls()).hasSizeLessThan(10);
    }

    @Test
    void long_after_startup_writes_do_not_wait_for_unresponsive_peers() {
        startAll();
        script.drop(".*");
        script.advance(40_000);
        Future<?> write = beginWrite();
        script.advance(15);
        assertThat(write.cause()).hasMessageContaining("Not responding: ");
    }

    @Test
    void new_node_without_peers_refuses_a_write_after_one_more_discovery_attempt() {
        startOneByOne(1);
        Future<?> write = beginWrite();
        script.advance(300);
        assertThat(write.cause()).hasMessageContaining("has not found its cluster");
    }
}
