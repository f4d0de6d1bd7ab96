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
    private static final MemorySettings SMALL = new MemorySettings(4_000, 1 << 20, 0, 0, 2_048);

    private PurgeScript script;

    /** Returns a backup of node b with two keys: "kept" still exists, and "used" has since been deleted and purged. */
    private Map<String, byte[]> filesFromBeforePurge(EngineType engine, String policy, boolean reserved) {
        script = new PurgeScript(engine, Tuning.AMPLE_MEMORY, 2, "{'conflicts':'" + policy + "'}");
        RequestOptions options = reserved ? PurgeScript.IF_ABSENT : RequestOptions.NONE;
        script.write("used", "voucher", options);
        script.write("kept", "v", options);
        script.pass(1);
        Map<String, byte[]> files = script.b.backup();
        script.delete("used");
        script.within(90, "the purge", () -> script.isPurged("used"));
        return files;
    }

    private static void rollBack(SimNode node, Map<String, byte[]> files) {
        node.kill();
        node.restore(files, false);
    }

    private static String setAside(SimNode node) {
        return node.backup().entrySet().stream()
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
        script.pass(2);

        script.startAll();
        script.pass(15);

        assertThat(script.copies("used")).isEmpty();
        assertThat(script.copies("kept")).hasSize(3);
        assertThat(setAside(script.b)).containsOnlyOnce("voucher").doesNotContain("kept");
    }

    private void rollBackSecondNode(Map<String, byte[]> files) {
        rollBack(script.b, files);
    }

    @Test
    void check_waits_for_a_silent_replica_and_outlasts_a_crash() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "siblings", false));
        script.c.stop();
        script.b.start();
        script.pass(5);
        script.b.losePower();
        script.b.start();
        script.pass(5);

        assertThat(setAside(script.b)).isEmpty();
        assertThat(assertFailed(script.tryWrite(script.b, "used", "new", RequestOptions.NONE)))
                .hasMessageContaining("started with outdated data");
        script.write(script.b, "unused", "new", RequestOptions.NONE);
        script.startAll();
        assertThat(script.copies("used")).isEmpty();
    }

    @Test
    void node_notices_forgotten_writes_without_any_purge_and_keeps_the_only_copy() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.pass(15);
        script.ask(
                script.b,
                new StorageMessages.Merge(List.of(
                        Versions.first("only", "node9@1", script.b.clock().wallMillis(), "v"))));
        Map<String, byte[]> files = script.b.backup();
        script.put("forgotten", "v");
        script.pass(5);

        rollBack(script.b, files);
        script.startAll();

        assertThat(script.copies("forgotten")).hasSize(3);
        assertThat(script.copies("only")).isNotEmpty();
    }

    @Test
    void crash_while_advancing_is_not_taken_for_a_rollback() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        for (int operation = 0; operation < 8; operation++) {
            script.put("key", "v" + operation);
            script.cluster.time().run(PurgeScript.SECOND / 10);
            script.b.crashInDiskWork(operation, true);
            script.pass(4);
            script.b.losePower();
            script.startAll();
        }

        assertThat(script.cluster.coverage().times("found to lack data")).isZero();
    }

    @Test
    void nothing_is_purged_while_a_member_could_vouch_for_the_old_files() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.write("used", "voucher", PurgeScript.IF_ABSENT);
        script.cut(script.b, script.c, true);
        script.delete("used");

        script.pass(45);

        assertThat(script.isPurged("used")).isFalse();
    }

    @Test
    void all_nodes_are_restored_from_copies_of_different_moments() {
        filesFromBeforePurge(EngineType.MEMORY, "lww", false);
        Map<SimNode, Map<String, byte[]>> copies = new LinkedHashMap<>();
        for (SimNode node : script.cluster.running()) {
            script.put(node.id(), "v");
            script.pass(7);
            copies.put(node, node.backup());
        }
        script.delete("kept");
        script.within(90, "the purge", () -> script.isPurged("kept"));

        copies.forEach(RollbackSchedulesTest::rollBack);
        script.startAll();

        assertThat(List.of("kept", "node1", "node2", "node3"))
                .allSatisfy(key -> assertThat(script.copies(key)).hasSize(3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void value_of_a_majority_outlasts_a_rollback_beside_a_full_replica(boolean ofAllDisks) {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.c.kill();
        script.c.limitMemory(SMALL);
        script.startAll();
        script.put("junk", "v");
        for (int page = 0; page < 12; page++) {
            script.put("page" + page, "x".repeat(400));
            script.pass(1);
        }
        script.put("account", "100");
        script.pass(2);
        script.delete("junk");
        script.within(90, "the purge", () -> script.isPurged("junk"));
        assertThat(script.c.held("account")).isNull();
        Map<SimNode, Map<String, byte[]>> copies = new LinkedHashMap<>();
        for (SimNode node : ofAllDisks ? List.of(script.a, script.b, script.c) : List.of(script.a, script.b)) {
            copies.put(node, node.backup());
            script.put("page0", node.id().repeat(80));
            script.pass(8);
        }

        copies.forEach(RollbackSchedulesTest::rollBack);
        script.startAll();

        assertThat(script.copies("account")).hasSizeGreaterThan(1).containsOnly("100");
        assertThat(script.cluster.coverage().times("old values kept in doubt")).isEqualTo(2);
        assertThat(script.cluster.nodes()).allMatch(node -> setAside(node).isEmpty());
    }

    private void requireSetAside() {
        script.pass(15);
        assertThat(script.copies("used")).isEmpty();
        assertThat(setAside(script.b)).containsOnlyOnce("voucher").doesNotContain("kept");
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

        requireSetAside();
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

        requireSetAside();
    }

    @Test
    void directories_that_inherited_nothing_learn_the_age_of_their_cluster_at_the_next_purge() {
        script = new PurgeScript(EngineType.MEMORY, "{}");
        script.put("used", "voucher");
        script.pass(1);
        Map<String, byte[]> files = script.b.backup();
        script.pass(10);
        for (SimNode other : List.of(script.a, script.c)) {
            other.kill();
            byte[] young = new SealedJson()
                    .put("sinceMillis", other.clock().wallMillis())
                    .put("tombstonesMillis", 0)
                    .seal();
            Map<String, byte[]> own = other.backup();
            own.put("purged.json", young);
            other.restore(own, true);
            script.startAll();
        }
        for (String key : List.of("used", "one", "two", "three", "four", "five")) {
            script.delete(key);
        }
        script.within(90, "the purge", () -> script.isPurged("used") && script.isPurged("five"));

        rollBackSecondNode(files);
        script.startAll();

        requireSetAside();
    }

    /** The node learns immediately that its files are outdated, but gets the member list only later. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void files_of_a_node_that_was_alone_are_checked_by_the_present_members(boolean crashes) {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 1, 2, "{}");
        script.write("used", "voucher", RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE));
        script.pass(1);
        Map<String, byte[]> files = script.a.backup();
        script.startAll();
        script.within(60, "the growth", () -> script.copies("used").size() == 3);
        script.delete("used");
        script.within(90, "the purge", () -> script.isPurged("used"));
        rollBack(script.a, files);

        script.cluster.network().holdBy((from, call, send) -> call.path().equals("/internal/topology"));
        script.a.start();
        script.pass(5);
        if (crashes) {
            script.a.kill();
            script.a.start();
            script.pass(5);
        }
        script.cluster.network().holdBy((from, call, send) -> false);
        script.startAll();
        script.pass(15);

        assertThat(script.copies("used")).isEmpty();
        assertThat(setAside(script.a)).containsOnlyOnce("voucher");
    }

    @Test
    void member_that_joined_while_the_node_was_down_cannot_vouch_for_its_files() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.pass(3);
        script.join();
        script.start();
        script.remove(script.c);
        script.c.kill();
        script.cut(script.a, script.b, true);
        script.b.start();
        script.pass(25);

        assertThat(script.b
                        .process()
                        .coordinator()
                        .members()
                        .incarnationMonitor()
                        .isConfirmed())
                .as("serves its files")
                .isFalse();
        script.cut(script.a, script.b, false);
        script.start();
        requireSetAside();
    }

    @Test
    void newcomers_that_wait_for_the_old_files_are_witnesses() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.pass(3);
        List<SimNode> newcomers = script.cluster.nodes().subList(3, 5);
        newcomers.forEach(SimNode::start);
        script.pass(10);

        script.start(script.b);

        requireSetAside();
    }

    @Test
    void value_is_kept_beside_a_replica_that_can_only_be_rebuilt_from_the_old_files() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.c.kill();
        script.c.wipe();

        script.startAll();

        assertThat(script.copies("used")).isNotEmpty();
        assertThat(script.cluster.coverage().times("old values kept in doubt")).isOne();
    }

    /**
     * Node c dies permanently before its successor has received anything. Returns once node b runs on its old files.
     */
    private void rollBackDuringHandoverWithoutSource() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "lww", false));
        script.c.kill();
        script.pass(3);
        script.cluster.nodes().get(3).start();
        script.pass(10);
        script.ask(script.a, new CoordinatorMessages.Leave(script.c.id(), true));
        script.pass(400);
        script.b.start();
        script.within(60, "the node asks its operator", script.b::awaitsOperator);
        script.pass(30);
        assertThat(script.copies("used"))
                .as("copies, of which the old files have one")
                .hasSize(1);
        assertThat(setAside(script.b)).isEmpty();
    }

    @Test
    void node_that_waited_for_its_operator_names_the_member_that_it_waits_for_next() {
        rollBackDuringHandoverWithoutSource();
        long before = script.cluster.coverage().times("old files wait for a member");

        script.a.kill();
        script.pass(30);

        assertThat(script.cluster.coverage().times("old files wait for a member"))
                .isGreaterThan(before);
    }

    @Test
    void node_waits_beside_a_handover_without_its_source_until_its_old_files_are_discarded() {
        rollBackDuringHandoverWithoutSource();

        script.b.kill();
        script.b.wipe();
        script.start(script.b);

        assertThat(script.copies("used")).isEmpty();
        assertThat(script.copies("kept")).hasSize(3);
    }

    @Test
    void node_keeps_its_values_beside_a_handover_without_its_source_once_purging_is_turned_off() {
        rollBackDuringHandoverWithoutSource();

        script.b.kill();
        script.b.configure(script.b.config().with(JsonObject.of("tombstones", JsonObject.of("keepSeconds", 0))));
        script.start(script.b);

        assertThat(script.copies("used")).hasSizeGreaterThan(1);
        assertThat(script.cluster.coverage().times("old values kept in doubt")).isOne();
    }

    @Test
    void write_before_the_first_contact_spreads_no_purged_sibling() {
        rollBackSecondNode(filesFromBeforePurge(EngineType.MEMORY, "siblings", false));
        script.cut(script.a, script.b, true);
        script.cut(script.c, script.b, true);
        script.b.start();
        script.pass(3);

        assertThat(assertFailed(script.tryWrite(script.b, "used", "new", RequestOptions.NONE.with(RequestFields.W, QuorumLevel.ONE))))
                .hasMessageContaining("started with outdated data");
        script.cluster.network().healAll();
        script.start();
        requireSetAside();
    }

    /** At level 1 the member list does not record that the handover from a departed node has finished. */
    @Test
    void rebuilt_node_takes_no_purged_value_from_a_node_that_has_left() {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 1, "{'cluster':{'maxLevel':1}}");
        script.put("used", "voucher");
        script.join();
        script.start();
        script.remove(script.c);
        script.delete("used");
        script.within(90, "the purge", () -> script.a.held("used") == null && script.b.held("used") == null);

        script.b.kill();
        script.b.wipe();
        script.startAll();

        assertThat(script.c.state("used").values()).isNotEmpty();
        assertThat(script.b.held("used")).isNull();
    }

    @Test
    void copy_that_is_restored_into_a_new_cluster_keeps_its_values() {
        Map<String, byte[]> files = filesFromBeforePurge(EngineType.MEMORY, "lww", false);
        files.remove("lives.json");
        script.cluster.nodes().forEach(SimNode::kill);
        script.cluster.nodes().forEach(SimNode::wipe);
        script.startAll();
        script.delete("other");
        script.within(90, "a purge in the new cluster", () -> script.isPurged("other"));

        // The copy is another cluster's disk, which stays out until the operator adds it as a new member.
        script.remove(script.b);
        rollBack(script.b, files);
        script.ask(
                script.a, new CoordinatorMessages.Join(new Member(script.b.id(), SimSettings.address(script.b.id()))));
        script.startAll();

        assertThat(script.copies("kept")).isNotEmpty();
    }
}
