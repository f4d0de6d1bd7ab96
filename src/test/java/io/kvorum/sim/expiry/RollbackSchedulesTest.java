package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.testing.Versions;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes start on copies of their files that were taken while they ran. */
@Tag("long")
class RollbackSchedulesTest {
    private RoomScript script;

    /** Yields files of the second node with one key that stays, and one that has been deleted and purged since. */
    private Map<String, byte[]> filesFromBeforePurge(EngineType engine, String policy, boolean reserved) {
        script = new RoomScript(engine, "{'conflicts':'" + policy + "'}");
        RequestOptions options = reserved ? RoomScript.IF_ABSENT : RequestOptions.NONE;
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
        assertThat(script.tryWrite(script.b, "used", "new", RequestOptions.NONE))
                .hasMessageContaining("started with outdated data");
        script.startAll();
        assertThat(script.copies("used")).isEmpty();
    }

    @Test
    void node_notices_forgotten_writes_without_any_purge_and_keeps_the_only_copy() {
        script = new RoomScript(EngineType.MEMORY, "{}");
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
        script = new RoomScript(EngineType.MEMORY, "{}");
        for (int operation = 0; operation < 8; operation++) {
            script.put("key", "v" + operation);
            script.cluster.time().run(RoomScript.SECOND / 10);
            script.b.crashInDiskWork(operation, true);
            script.pass(4);
            script.b.losePower();
            script.startAll();
        }

        assertThat(script.cluster.coverage().times("found to lack data")).isZero();
    }

    @Test
    void nothing_is_purged_while_a_member_could_vouch_for_the_old_files() {
        script = new RoomScript(EngineType.MEMORY, "{}");
        script.write("used", "voucher", RoomScript.IF_ABSENT);
        script.cluster.network().link(script.b.id(), script.c.id()).cut = true;
        script.cluster.network().link(script.c.id(), script.b.id()).cut = true;
        script.delete("used");

        script.pass(45);

        assertThat(script.isPurged("used")).isFalse();
    }

    @Test
    void all_nodes_are_restored_from_copies_of_different_moments() {
        filesFromBeforePurge(EngineType.MEMORY, "lww", false);
        Map<SimNode, Map<String, byte[]>> copies = new LinkedHashMap<>();
        for (SimNode node : script.cluster.nodes()) {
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

    @Test
    void copy_that_is_restored_into_a_new_cluster_keeps_its_values() {
        Map<String, byte[]> files = filesFromBeforePurge(EngineType.MEMORY, "lww", false);
        files.remove("lives.json");
        script.cluster.nodes().forEach(SimNode::kill);
        script.cluster.nodes().forEach(SimNode::wipe);
        script.startAll();
        script.delete("other");
        script.within(90, "a purge in the new cluster", () -> script.isPurged("other"));

        rollBack(script.b, files);
        script.startAll();

        assertThat(script.copies("kept")).isNotEmpty();
    }
}
