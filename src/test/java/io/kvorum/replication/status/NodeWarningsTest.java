package io.kvorum.replication.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.status.NodeStatus;
import io.kvorum.cluster.status.OldFilesStatus;
import io.kvorum.cluster.status.QuotaStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeWarningsTest {
    private static final NodeStatus OLDER = status(null, null);

    private static NodeStatus status(List<QuotaStatus> quotas, Long staleFiles) {
        return status(quotas, staleFiles, null);
    }

    private static NodeStatus status(List<QuotaStatus> quotas, Long staleFiles, OldFilesStatus oldFiles) {
        return NodeStatus.builder("up", 1)
                .quotas(quotas)
                .staleFiles(staleFiles)
                .oldFiles(oldFiles)
                .build();
    }

    private static NodeStatus with(QuotaStatus... quotas) {
        return status(List.of(quotas), 0L);
    }

    private static QuotaStatus bytes(String prefix, long limit, boolean full) {
        return new QuotaStatus(prefix, null, 0, limit, full);
    }

    private static QuotaStatus share(String prefix, long percent, long limit) {
        return new QuotaStatus(prefix, percent, 0, limit, false);
    }

    private static List<String> warnings(Map<String, NodeStatus> statuses) {
        return NodeWarnings.of(statuses, id -> !id.equals("joining"));
    }

    @Test
    void equal_settings_are_no_warning_whatever_their_order_and_the_size_of_the_nodes() {
        QuotaStatus closed = bytes("closed/", 0, true);

        assertThat(warnings(Map.of(
                        "a", with(closed, share("c/", 40, 100)), "b", with(share("c/", 40, 900), closed), "c", OLDER)))
                .isEmpty();
    }

    @Test
    void set_aside_file_is_named_with_its_command_once_the_check_has_ended() {
        List<String> files = List.of("/data/set-aside-1.ndjson");
        List<String> warnings = warnings(Map.of(
                "a", status(null, 0L, new OldFilesStatus(true, 2, files)),
                "b", status(null, 0L, new OldFilesStatus(false, 1, files)),
                "c", status(null, 0L, new OldFilesStatus(false, 0, List.of())),
                "d", OLDER));

        assertThat(warnings).hasSize(2);
        assertThat(warnings.get(0))
                .startsWith("a may have outdated data")
                .contains("and read its log.")
                .endsWith("2 keys so far.")
                .doesNotContain(files);
        assertThat(warnings.get(1)).startsWith("b has set aside 1 key ").contains(files.get(0), "kvorum restore FILE");
    }

    @Test
    void used_up_quota_names_its_nodes() {
        NodeStatus full = with(bytes("jobs/", 9, true));

        assertThat(warnings(Map.of("c", full, "b", with(bytes("jobs/", 9, false)), "a", full)))
                .singleElement()
                .asString()
                .startsWith("The quota for prefix \"jobs/\" is used up on a and c,");
    }

    @Test
    void differing_quota_shows_each_limit() {
        NodeStatus usual = with(share("", 40, 100));

        assertThat(warnings(Map.of("a", usual, "b", with(bytes("", 100, false)), "c", with(), "d", usual)))
                .singleElement()
                .asString()
                .startsWith("The quota for all keys differs between nodes (a, d: 40%; b: 100 bytes; c: no quota)");
    }

    @Test
    void failed_reload_names_its_nodes() {
        assertThat(warnings(Map.of("a", with(), "b", status(List.of(), 2L), "c", OLDER)))
                .singleElement()
                .asString()
                .contains("failed to reload on b,");
    }

    private static NodeStatus holdingBack(long bytes, String... unreachable) {
        return NodeStatus.builder("up", 1)
                .unreachable(List.of(unreachable))
                .heldBackBytes(bytes)
                .build();
    }

    @Test
    void tombstones_that_a_dead_member_holds_back_are_one_warning_with_the_remedy() {
        assertThat(warnings(Map.of(
                        "a",
                        holdingBack(20 << 20, "d"),
                        "b",
                        holdingBack(5 << 20, "d", "joining"),
                        "c",
                        holdingBack(0, "e"))))
                .containsExactly("Deleted and expired keys cannot be purged while d is unreachable. They take 25 MiB so"
                        + " far, and up to 20 MiB on one node. Start that node. If it is gone for good, add replacements"
                        + " first, and then use \"kvorum cluster leave\".");
        assertThat(warnings(Map.of("a", holdingBack(100), "b", holdingBack(0, "d"))))
                .isEmpty();
    }
}
