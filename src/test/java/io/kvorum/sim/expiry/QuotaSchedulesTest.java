package io.kvorum.sim.expiry;

import static io.kvorum.testing.Futures.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.quota.Quota;
import io.kvorum.storage.quota.QuotaUsage;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleted and expired keys free a full quota long before their tombstones would normally be purged. */
@Tag("medium")
class QuotaSchedulesTest {
    private static final int LIMIT = 6_000;
    private static final String JOB = "jobs/" + "k".repeat(400);

    private static PurgeScript withQuota(EngineType engine, String policy) {
        PurgeScript script =
                new PurgeScript(engine, "{'tombstones':{'keepSeconds':864000},'conflicts':'" + policy + "'}");
        script.cluster
                .nodes()
                .forEach(node -> node.process().storage().setQuotas(List.of(new Quota("jobs/", LIMIT, false))));
        script.advanceSeconds(1);
        return script;
    }

    private static QuotaUsage usage(SimNode node) {
        return node.process().storage().quotas().usage(0);
    }

    /** Writes jobs, and deletes or expires each, until the quota refuses one. Returns the refusal. */
    private static Throwable fill(PurgeScript script, RequestOptions options, Consumer<String> remove) {
        for (int i = 0; i < 100; i++) {
            Future<?> write = script.tryWrite(script.a, JOB + i, "v", options);
            if (write.failed()) {
                assertThat(write.cause()).hasMessageContaining("Quota exceeded");
                return write.cause();
            }
            remove.accept(JOB + i);
        }
        throw new AssertionError("The quota refused nothing");
    }

    private static void awaitEmptyQuota(PurgeScript script) {
        script.awaitWithin(60, "every quota is empty", () -> script.cluster.nodes().stream()
                .allMatch(node -> usage(node).usedBytes() == 0));
        assertThat(usage(script.a).isFull()).isFalse();
        script.put("jobs/next", "v".repeat(1_000));
    }

    @ParameterizedTest
    @CsvSource({"MEMORY, lww", "DISK, lww", "MEMORY, siblings"})
    void deleted_keys_free_their_quota_and_other_tombstones_stay(EngineType engine, String policy) {
        PurgeScript script = withQuota(engine, policy);
        script.delete("other");
        fill(script, RequestOptions.NONE, script::delete);
        assertThat(usage(script.a).isFull()).isTrue();

        awaitEmptyQuota(script);

        assertThat(script.cluster.nodes()).allMatch(node -> node.storedRecord("other") != null);
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void values_that_were_made_to_expire_free_their_quota(EngineType engine) {
        PurgeScript script = withQuota(engine, "lww");
        fill(script, RequestOptions.NONE, key -> script.expire(key, 1));

        awaitEmptyQuota(script);
    }

    @ParameterizedTest
    @EnumSource(EngineType.class)
    void reserved_keys_that_began_with_a_plain_write_free_their_quota(EngineType engine) {
        PurgeScript script = withQuota(engine, "lww");
        fill(script, RequestOptions.NONE, key -> script.write(key, null, PurgeScript.IF_PRESENT));

        awaitEmptyQuota(script);
    }

    @Test
    void reserved_keys_free_their_quota() {
        PurgeScript script = withQuota(EngineType.MEMORY, "lww");
        fill(script, PurgeScript.IF_ABSENT, script::delete);

        awaitEmptyQuota(script);
    }

    @Test
    void half_empty_quota_keeps_its_tombstones_until_it_refuses_a_write() {
        PurgeScript script = withQuota(EngineType.DISK, "lww");
        for (int i = 0; usage(script.a).usedBytes() < LIMIT / 2; i++) {
            script.delete(JOB + i);
        }
        assertThat(assertFailed(script.tryWrite(script.a, "jobs/huge", "v".repeat(LIMIT), RequestOptions.NONE)))
                .hasMessageContaining("Quota exceeded");
        script.advanceSeconds(40);
        assertThat(script.isPurged(JOB + 0)).isFalse();

        assertThat(assertFailed(script.tryWrite(script.a, "jobs/large", "v".repeat(LIMIT / 2), RequestOptions.NONE)))
                .hasMessageContaining("Quota exceeded");

        awaitEmptyQuota(script);
    }

    @Test
    void refusal_names_the_member_that_prevents_the_purge() {
        PurgeScript script = withQuota(EngineType.MEMORY, "lww");
        script.c.kill();
        script.advanceSeconds(10);

        assertThat(fill(script, RequestOptions.NONE, script::delete))
                .hasMessageContaining("start or remove the node that is down: node3");
    }
}
