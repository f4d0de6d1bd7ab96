package io.kvorum.sim.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import io.kvorum.testing.FileCorruption;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovery from corrupted files: the scrub repairs those of a running node, and a salvage those of a stopped one. */
@Tag("long")
class DamageSchedulesTest {
    private PurgeScript script;

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void all_nodes_survive_a_power_loss_after_their_files_were_corrupted_while_running(EngineType engine) {
        script = new PurgeScript(
                engine,
                Tuning.AMPLE_MEMORY,
                3,
                0,
                "{}",
                cluster -> cluster.tune(cluster.tuning().withScrub()));
        Random random = new Random(1);
        for (FileCorruption rot : FileCorruption.values()) {
            script.write(rot.name(), "held", PurgeScript.IF_ABSENT);
            script.advanceSeconds(1);
            for (SimNode node : script.cluster.nodes()) {
                node.disk().list().stream()
                        .filter(name -> name.endsWith("json") && random.nextBoolean())
                        .forEach(name -> rot.inject(node.disk(), name));
            }
            script.advanceSeconds(11);

            script.cluster.nodes().forEach(SimNode::losePower);
            script.startAll();

            assertThat(script.storedValues(rot.name())).hasSize(3);
        }
        script.cluster.coverage().requireAll("scrub found damage", "scrub completed");
        assertThat(script.cluster.coverage().times("found to lack data")).isZero();
    }

    /** Leaves the second node down, with a purged key's value readable and its tombstone destroyed. */
    private void losePurgedTombstone(EngineType engine, String policy, RequestOptions options) {
        script = new PurgeScript(engine, "{'conflicts':'" + policy + "'}");
        script.write("used", "voucher", options);
        script.put("kept", "v");
        script.advanceSeconds(1);
        script.b.stop();
        script.advanceSeconds(2);
        script.startAll();
        Map<String, byte[]> before = script.b.copyFiles();
        // The tombstone stays in the log.
        script.b.disk().failOpensOf(name -> name.startsWith("snapshot"));
        script.delete("used");
        script.advanceSeconds(1);
        script.put("later", "v");
        script.awaitWithin(90, "the purge", () -> script.isPurged("used"));
        script.b.kill();
        Map<String, byte[]> files = script.b.copyFiles();
        // As if the table had not been flushed since.
        files.computeIfPresent("table-1", (name, flushed) -> before.get(name));
        files.replaceAll((name, content) -> name.startsWith("wal-")
                ? new String(content, StandardCharsets.UTF_8)
                        .replace("used", "usef")
                        .getBytes(StandardCharsets.UTF_8)
                : content);
        script.b.replaceFiles(files);
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, lww, true", "DISK, lww, false", "MEMORY, siblings, false"})
    void salvage_revives_no_purged_key(EngineType engine, String policy, boolean reserved) {
        losePurgedTombstone(engine, policy, reserved ? PurgeScript.IF_ABSENT : RequestOptions.NONE);

        script.startAll();

        assertRecovered();
    }

    @Test
    void salvage_revives_no_purged_key_after_a_crash_before_its_check() {
        losePurgedTombstone(EngineType.MEMORY, "lww", RequestOptions.NONE);
        List.of(script.a, script.c).forEach(SimNode::stop);
        script.b.start();
        script.advanceSeconds(10);
        assertThat(script.storedValues("used")).containsExactly("voucher");

        script.b.losePower();
        script.startAll();

        assertRecovered();
    }

    private void assertRecovered() {
        script.advanceSeconds(15);
        assertThat(script.storedValues("used")).isEmpty();
        assertThat(script.storedValues("kept")).hasSize(3);
        assertThat(script.storedValues("later")).hasSize(3);
    }

    @Test
    void salvage_of_the_only_copy_recovers_what_is_readable() {
        losePurgedTombstone(EngineType.MEMORY, "lww", RequestOptions.NONE);
        for (SimNode node : List.of(script.a, script.c)) {
            node.kill();
            node.wipe();
        }

        script.b.start();
        script.advanceSeconds(5);
        script.startAll();

        assertThat(script.storedValues("kept")).hasSize(3);
        assertThat(script.storedValues("later")).hasSize(3);
    }
}
