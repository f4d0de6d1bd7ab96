package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertFailed;
import static io.kvorum.testing.Futures.assertSucceeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All nodes go back to copies that were taken while they were stopped, so that none of them can notice a loss. */
@Tag("medium")
class CopySchedulesTest {
    private static final long HOUR_MILLIS = 3_600_000;

    private final List<String> etags = new ArrayList<>();
    private PurgeScript script;
    private List<SimNode> members;

    @ParameterizedTest
    @CsvSource({"1, MEMORY, false", "3, MEMORY, false", "3, DISK, false", "1, DISK, true", "3, MEMORY, true"})
    void no_etag_names_two_values(int nodes, EngineType engine, boolean wasClockAhead) {
        String settings = nodes == 1 ? "{'quorum':{'n':1,'w':1,'r':1}}" : "{}";
        script = new PurgeScript(engine, Tuning.AMPLE_MEMORY, nodes, 3 - nodes, settings, cluster -> cluster.nodes()
                .forEach(node -> node.clock().setOffset(wasClockAhead ? HOUR_MILLIS : 0)));
        members = script.cluster.running();
        writeThroughEachNode("before the copy");
        stopAll();
        members.forEach(node -> node.clock().setOffset(0));
        Map<SimNode, Map<String, byte[]>> copies = new LinkedHashMap<>();
        members.forEach(node -> copies.put(node, node.copyFiles()));
        startAll();
        String stale = writeThroughEachNode("lost");

        stopAll();
        copies.forEach((node, files) -> node.restore(files, true));
        startAll();
        writeThroughEachNode("after going back");

        assertThat(etags).doesNotHaveDuplicates();
        RequestOptions ifStale = RequestOptions.NONE.with(RequestFields.IF_MATCH, new ETags(List.of(stale)));
        assertThat(assertFailed(script.tryWrite(script.a, "after going back", "stale", ifStale)))
                .hasMessageStartingWith("The condition failed");
    }

    /** Makes a plain and a conditional write of new keys at each node, and returns the first ETag. */
    private String writeThroughEachNode(String key) {
        int first = etags.size();
        for (SimNode node : members) {
            write(node, node == script.a ? key : key + node.id(), RequestOptions.NONE);
            write(node, key + "/reserved/" + node.id(), PurgeScript.IF_ABSENT);
        }
        return etags.get(first);
    }

    private void write(SimNode node, String key, RequestOptions options) {
        WriteAnswer answer = assertSucceeded(script.tryWrite(node, key, key, options));
        etags.add(ETags.of(answer.versioned().last()));
    }

    private void stopAll() {
        members.forEach(SimNode::stop);
        script.awaitWithin(
                60, "all nodes have stopped", () -> script.cluster.running().isEmpty());
    }

    private void startAll() {
        script.start(members.toArray(SimNode[]::new));
    }
}
