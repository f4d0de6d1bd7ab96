package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Member;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.Versions;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes restart from outdated backups of their files. They must detect the rollback, and set aside values that have
 * been purged since.
 */
@Tag("long")
class RollbackSchedulesTest {
    private static final MemorySettings SMALL_MEMORY = new MemorySettings(4_000, 1 << 20, 0, 0, 2_048);

    private PurgeScript script;

    /** Returns a backup of node b with two keys: "kept" still exists, and "used" has since been deleted and purged. */
    private Map<String, byte[]> filesFromBeforePurge(EngineType engine, String policy, boolean reserved) {
        script = new PurgeScript(engine, Tuning.AMPLE_MEMORY, 2, "{'conflicts':'" + policy + "'}");
        RequestOptions options = reserved ? PurgeScript.IF_ABSENT : RequestOptions.NONE;
        script.write("used", "voucher", options);
        script.write("kept", "v", options);
        script.advanceSeconds(1);
        Map<String, byte[]> files = script.b.copyFiles();
        script.delete("used");
        script.awaitWithin(90, "the purge", () -> script.isPurged("used"));
        return files;
    }

    private static void rollBack(SimNode node, Map<String, byte[]> files) {
        node.kill();
        node.restore(files, false);
    }

    private static String setAsideContent(SimNode node) {
        return node.copyFiles().entrySet().stream()
                .filter(file -> file.getKey().startsWith("set-aside-"))
                .map(file -> new String(file.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, lww, true", "DISK, lww, false", "MEMORY, siblings, false"})
    void purged_value_is_set_aside_although_the_others_have_restarted(
            EngineType engine, String policy, boolean reserved) {
        rollBackSecondNode(filesFromBeforePurge(engine, policy, reserved));
        script.a.stop();
        script.c.stop();
        script.advanceSeconds(2);

        script.startAll();
        script.advanceSeconds(15);

        assertThat(script.storedValues("used")).isEmpty();
        assertThat(script.storedValues("kept")).hasSize(3);
        assertThat(setAsideContent(script.b)).containsOnlyOnce("voucher").doesNotContain("kept");
    }

    private void rollBackSecondNode(Map<String, byte[]> files) {
        rollBack(script.b, files);
    }

    @Test
    void check_waits_for_a_silent_replica_and_outlasts_a_crash() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "siblings", false));
        script.c.stop();
        script.b.start();
        script.advanceSeconds(5);
        script.b.losePower();
        script.b.start();
        script.advanceSeconds(5);

        assertThat(setAsideContent(script.b)).isEmpty();
        assertThat(assertFailed(script.tryWrite(script.b, "used", "new", RequestOptions.NONE)))
                .hasMessageContaining("started with outdated data");
        script.write(script.b, "unused", "new", RequestOptions.NONE);
        script.startAll();
        assertThat(script.storedValues("used")).isEmpty();
    }

    @Test
    void node_detects_lost_writes_without_any_purge_and_keeps_the_only_copy() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.advanceSeconds(15);
        script.request(
                script.b,
                new StorageMessages.Merge(List.of(
                        Versions.first("only", "node9@1", script.b.clock().wallMillis(), "v"))));
        Map<String, byte[]> files = script.b.copyFiles();
        script.put("forgotten", "v");
        script.advanceSeconds(5);

        rollBack(script.b, files);
        script.startAll();

        assertThat(script.storedValues("forgotten")).hasSize(3);
        assertThat(script.storedValues("only")).isNotEmpty();
    }

    @Test
    void crash_while_advancing_the_incarnation_is_not_mistaken_for_a_rollback() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        for (int operation = 0; operation < 8; operation++) {
            script.put("key", "v" + operation);
            script.cluster.time().advance(PurgeScript.SECOND / 10);
            script.b.crashAtDiskOperation(operation, true);
            script.advanceSeconds(4);
            script.b.losePower();
            script.startAll();
        }

        assertThat(script.cluster.coverage().times("found to lack data")).isZero();
    }

    @Test
    void nothing_is_purged_while_a_member_could_vouch_for_the_old_files() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.write("used", "voucher", PurgeScript.IF_ABSENT);
        script.setPartitioned(script.b, script.c, true);
        script.delete("used");

        script.advanceSeconds(45);

        assertThat(script.isPurged("used")).isFalse();
    }

    @Test
    void nothing_is_lost_when_all_nodes_are_restored_from_backups_of_different_ages() {
        filesFromBeforePurge(EngineType.MEMORY, "lww", false);
        Map<SimNode, Map<String, byte[]>> backups = new LinkedHashMap<>();
        for (SimNode node : script.cluster.running()) {
            script.put(node.id(), "v");
            script.advanceSeconds(7);
            backups.put(node, node.copyFiles());
        }
        script.delete("kept");
        script.awaitWithin(90, "the purge", () -> script.isPurged("kept"));

        backups.forEach(RollbackSchedulesTest::rollBack);
        script.startAll();

        assertThat(List.of("kept", "node1", "node2", "node3"))
                .allSatisfy(key -> assertThat(script.storedValues(key)).hasSize(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void value_on_a_majority_survives_their_rollback_although_a_full_replica_lacks_it(boolean ofAllDisks) {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.c.kill();
        script.c.limitMemory(SMALL_MEMORY);
        script.startAll();
        script.put("junk", "v");
        for (int page = 0; page < 12; page++) {
            script.put("page" + page, "x".repeat(400));
            script.advanceSeconds(1);
        }
        script.put("account", "100");
        script.advanceSeconds(2);
        script.delete("junk");
        script.awaitWithin(90, "the purge", () -> script.isPurged("junk"));
        assertThat(script.c.storedRecord("account")).isNull();
        Map<SimNode, Map<String, byte[]>> backups = new LinkedHashMap<>();
        for (SimNode node : ofAllDisks ? List.of(script.a, script.b, script.c) : List.of(script.a, script.b)) {
            backups.put(node, node.copyFiles());
            script.put("page0", node.id().repeat(80));
            script.advanceSeconds(8);
        }

        backups.forEach(RollbackSchedulesTest::rollBack);
        script.startAll();

        assertThat(script.storedValues("account")).hasSizeGreaterThan(1).containsOnly("100");
        assertThat(script.cluster.coverage().times("old values kept in doubt")).isEqualTo(2);
        assertThat(script.cluster.nodes())
                .allMatch(node -> setAsideContent(node).isEmpty());
    }

    private void assertPurgedValueSetAside() {
        script.advanceSeconds(15);
        assertThat(script.storedValues("used")).isEmpty();
        assertThat(setAsideContent(script.b)).containsOnlyOnce("voucher").doesNotContain("kept");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void purged_value_is_set_aside_after_all_other_disks_were_rebuilt(boolean reserved) {
        Map<String, byte[]> files = filesFromBeforePurge(EngineType.MEMORY, "lww", reserved);
        for (SimNode other : List.of(script.a, script.c)) {
            other.kill();
            other.wipe();
            script.startAll();
        }
        script.a.losePower();
        script.c.losePower();

        rollBackSecondNode(files);
        script.startAll();

        assertPurgedValueSetAside();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void purged_value_is_set_aside_after_all_other_members_were_replaced(boolean reserved) {
        Map<String, byte[]> files = filesFromBeforePurge(EngineType.MEMORY, "lww", reserved);
        script.join();
        script.join();
        for (SimNode other : List.of(script.a, script.c)) {
            script.remove(other);
        }
        script.a.stop();
        script.c.stop();

        rollBackSecondNode(files);
        script.start(script.b);

        assertPurgedValueSetAside();
    }

    @Test
    void directories_that_inherited_nothing_learn_the_age_of_their_cluster_at_the_next_purge() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.put("used", "voucher");
        script.advanceSeconds(1);
        Map<String, byte[]> files = script.b.copyFiles();
        script.advanceSeconds(10);
        for (SimNode other : List.of(script.a, script.c)) {
            other.kill();
            byte[] young = new SealedJson()
                    .put("sinceMillis", other.clock().wallMillis())
                    .put("tombstonesMillis", 0)
                    .seal();
            Map<String, byte[]> own = other.copyFiles();
            own.put("purged.json", young);
            other.restore(own, true);
            script.startAll();
        }
        for (String key : List.of("used", "one", "two", "three", "four", "five")) {
            script.delete(key);
        }
        script.awaitWithin(90, "the purge", () -> script.isPurged("used") && script.isPurged("five"));

        rollBackSecondNode(files);
        script.startAll();

        assertPurgedValueSetAside();
    }

    /** The node learns immediately that its files are outdated, but gets the member list only later. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void files_from_a_single_node_cluster_are_checked_against_the_current_members(boolean crashes) {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 1, 2, "{}");
        script.write("used", "voucher", RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE));
        script.advanceSeconds(1);
        Map<String, byte[]> files = script.a.copyFiles();
        script.startAll();
        script.awaitWithin(60, "the growth", () -> script.storedValues("used").size() == 3);
        script.delete("used");
        script.awaitWithin(90, "the purge", () -> script.isPurged("used"));
        rollBack(script.a, files);

        script.cluster.network().setInterceptor((from, call, send) -> call.path()
                .equals("/internal/topology"));
        script.a.start();
        script.advanceSeconds(5);
        if (crashes) {
            script.a.kill();
            script.a.start();
            script.advanceSeconds(5);
        }
        script.cluster.network().setInterceptor((from, call, send) -> false);
        script.startAll();
        script.advanceSeconds(15);

        assertThat(script.storedValues("used")).isEmpty();
        assertThat(setAsideContent(script.a)).containsOnlyOnce("voucher");
    }

    @Test
    void member_that_joined_while_the_node_was_down_cannot_vouch_for_its_files() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.advanceSeconds(3);
        script.join();
        script.start();
        script.remove(script.c);
        script.c.kill();
        script.setPartitioned(script.a, script.b, true);
        script.b.start();
        script.advanceSeconds(25);

        assertThat(script.b
                        .process()
                        .coordinator()
                        .members()
                        .incarnationMonitor()
                        .isConfirmed())
                .as("serves its files")
                .isFalse();
        script.setPartitioned(script.a, script.b, false);
        script.start();
        assertPurgedValueSetAside();
    }

    @Test
    void newcomers_that_wait_for_the_old_files_are_witnesses() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.advanceSeconds(3);
        List<SimNode> newcomers = script.cluster.nodes().subList(3, 5);
        newcomers.forEach(SimNode::start);
        script.advanceSeconds(10);

        script.start(script.b);

        assertPurgedValueSetAside();
    }

    @Test
    void value_is_kept_if_another_replica_can_only_be_rebuilt_from_the_old_files() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.c.kill();
        script.c.wipe();

        script.startAll();

        assertThat(script.storedValues("used")).isNotEmpty();
        assertThat(script.cluster.coverage().times("old values kept in doubt")).isOne();
    }

    /**
     * Node c dies permanently before its successor has received anything. Returns once node b runs on its old files.
     */
    private void rollBackDuringHandoverWithoutSource() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.c.kill();
        script.advanceSeconds(3);
        script.cluster.nodes().get(3).start();
        script.advanceSeconds(10);
        script.request(script.a, new CoordinatorMessages.Leave(script.c.id(), true));
        script.advanceSeconds(400);
        script.b.start();
        script.awaitWithin(60, "the node asks its operator", script.b::awaitsOperator);
        script.advanceSeconds(30);
        assertThat(script.storedValues("used"))
                .as("copies, of which the old files have one")
                .hasSize(1);
        assertThat(setAsideContent(script.b)).isEmpty();
    }

    @Test
    void node_that_waited_for_its_operator_names_the_member_that_it_waits_for_next() {
        rollBackDuringHandoverWithoutSource();
        long before = script.cluster.coverage().times("old files wait for a member");

        script.a.kill();
        script.advanceSeconds(30);

        assertThat(script.cluster.coverage().times("old files wait for a member"))
                .isGreaterThan(before);
    }

    @Test
    void node_waits_during_a_handover_without_its_source_until_its_old_files_are_discarded() {
        rollBackDuringHandoverWithoutSource();

        script.b.kill();
        script.b.wipe();
        script.start(script.b);

        assertThat(script.storedValues("used")).isEmpty();
        assertThat(script.storedValues("kept")).hasSize(3);
    }

    @Test
    void node_keeps_its_values_during_a_handover_without_its_source_once_purging_is_turned_off() {
        rollBackDuringHandoverWithoutSource();

        script.b.kill();
        script.b.configure(script.b.config().with(JsonObject.of("tombstones", JsonObject.of("keepSeconds", 0))));
        script.start(script.b);

        assertThat(script.storedValues("used")).hasSizeGreaterThan(1);
        assertThat(script.cluster.coverage().times("old values kept in doubt")).isOne();
    }

    @Test
    void write_before_the_first_contact_spreads_no_purged_sibling() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "siblings", false));
        script.setPartitioned(script.a, script.b, true);
        script.setPartitioned(script.c, script.b, true);
        script.b.start();
        script.advanceSeconds(3);

        assertThat(assertFailed(script.tryWrite(
                        script.b, "used", "new", RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE))))
                .hasMessageContaining("started with outdated data");
        script.cluster.network().healAll();
        script.start();
        assertPurgedValueSetAside();
    }

    @Test
    void rebuilt_node_takes_no_purged_value_from_a_node_that_has_left() {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 1, "{}");
        script.put("used", "voucher");
        script.join();
        script.start();
        // Without the voters' reports nobody records that the members have settled, so the departed node stays a
        // source.
        script.cluster.network().setInterceptor((from, call, send) -> call.path()
                .equals("/internal/voters"));
        script.remove(script.c);
        script.delete("used");
        script.awaitWithin(
                90, "the purge", () -> script.a.storedRecord("used") == null && script.b.storedRecord("used") == null);

        script.b.kill();
        script.b.wipe();
        script.startAll();

        assertThat(script.c.storedState("used").values()).isNotEmpty();
        assertThat(script.b.storedRecord("used")).isNull();
    }

    @Test
    void copy_that_is_restored_into_a_new_cluster_keeps_its_values() {
        Map<String, byte[]> files = filesFromBeforePurge(EngineType.MEMORY, "lww", false);
        files.remove("lives.json");
        script.cluster.nodes().forEach(SimNode::kill);
        script.cluster.nodes().forEach(SimNode::wipe);
        script.startAll();
        script.delete("other");
        script.awaitWithin(90, "a purge in the new cluster", () -> script.isPurged("other"));

        // The copy is another cluster's disk, which stays out until the operator adds it as a new member.
        script.remove(script.b);
        rollBack(script.b, files);
        script.request(
                script.a, new CoordinatorMessages.Join(new Member(script.b.id(), SimSettings.address(script.b.id()))));
        script.startAll();

        assertThat(script.storedValues("kept")).isNotEmpty();
    }
}
