package io.kvorum.replication.moves;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.replication.InstantReplicas;
import io.kvorum.replication.Replicas;
import io.kvorum.replication.purge.BulkRemoval;
import io.kvorum.replication.purge.CleanupStorage;
import io.kvorum.replication.walk.RecordWalk;
import io.kvorum.ring.KeyRanges;
import io.kvorum.testing.RecordedTasks;
import io.kvorum.testing.Versions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A joining node with one leftover record, whose removal waits for the store's thread. */
class JoinerResetTest implements MovePorts, CleanupStorage {
    private static final List<Replicas.DigestedRecord> LEFTOVERS =
            List.of(InstantReplicas.held(Versions.first("key", "node1@a", 1_000, "v")));

    /** The condition of each removal that waits. */
    private final List<BooleanSupplier> waiting = new ArrayList<>();

    private boolean isOutsider = true;
    private boolean isReturnedByBulkRemoval;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removal_that_still_waits_when_the_node_becomes_a_member_is_no_longer_allowed(boolean inBulk) {
        isReturnedByBulkRemoval = inBulk;
        new JoinerReset(this, this, new RecordedTasks(), () -> isOutsider, () -> true).advance();
        assertThat(waiting).singleElement().matches(BooleanSupplier::getAsBoolean);

        isOutsider = false;

        assertThat(waiting).noneMatch(BooleanSupplier::getAsBoolean);
    }

    @Override
    public Future<Integer> liveKeys() {
        throw new AssertionError("A reset removes tombstones too");
    }

    @Override
    public Future<RecordWalk.Page> walk(Predicate<String> wanted, String cursor) {
        return Future.succeededFuture(new RecordWalk.Page(LEFTOVERS, isReturnedByBulkRemoval ? "more" : null));
    }

    @Override
    public Future<Boolean> remove(Replicas.DigestedRecord held, BooleanSupplier isAllowed) {
        if (isReturnedByBulkRemoval) {
            // The record of the first page, which precedes the bulk removal.
            isReturnedByBulkRemoval = false;
            return Future.succeededFuture();
        }
        waiting.add(isAllowed);
        return Promise.<Boolean>promise().future();
    }

    @Override
    public Future<Long> beginBulkRemoval(KeyRanges ranges, BooleanSupplier isAllowed) {
        return Future.succeededFuture(1L);
    }

    @Override
    public Future<BulkRemoval.Step> removeNext(BulkRemoval.Request request) {
        return Future.succeededFuture(new BulkRemoval.Step(LEFTOVERS, 0, 0, 0, 0, false));
    }

    @Override
    public Future<Void> persistRemovals() {
        throw new AssertionError("A removal is still waiting");
    }

    @Override
    public void emptied(long records) {
        throw new AssertionError("A removal is still waiting");
    }

    @Override
    public void wakeVoters() {
        throw new AssertionError("A removal is still waiting");
    }

    @Override
    public boolean reachable(String node) {
        throw new AssertionError("A reset involves no other node");
    }

    @Override
    public boolean answers(String node) {
        throw new AssertionError("A reset involves no other node");
    }

    @Override
    public Future<NodeStatus> status(Member node) {
        throw new AssertionError("A reset involves no other node");
    }

    @Override
    public Future<Void> announce() {
        throw new AssertionError("A reset involves no other node");
    }
}
