package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.cluster.Member;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.repair.AntiEntropy;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveScript;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a range transfer from large stores sends each record once, even across restarts, without missing records that only one source
 * holds.
 */
@Tag("long")
class TransferSchedulesTest {
    private static final List<String> KEYS =
            IntStream.range(0, 160).mapToObj(i -> "key" + i).toList();
    /** This and {@link #MEMORY} select the engine, as values of {@link Tuning#diskPercent}. */
    private static final int DISK = 100;

    private static final int MEMORY = 0;
    /** Dropping these calls keeps anti-entropy and cleanup from copying records. */
    private static final String REPAIRS = ".* (fetch|bucket-digests)";

    private MoveScript script;
    private long recordsBefore;

    private void bootstrap(int nodes, int diskPercent) {
        script = MoveScript.of(nodes);
        script.cluster()
                .tune(new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, diskPercent, ScanLimits.DEFAULT)
                        .asIfLarge());
        int[] all = IntStream.rangeClosed(1, nodes).toArray();
        for (int number : all) {
            script.crash(number);
            script.start(number);
        }
        script.awaitMembers(all);
        KEYS.forEach(key -> script.injectWrite(key, "v", replicas(key)));
        script.drop(REPAIRS);
        recordsBefore = script.cluster().coverage().times("record transferred");
    }

    private int[] replicas(String key) {
        return script.layout(1).ring().replicas(key).nodes().stream()
                .mapToInt(id -> Integer.parseInt(id.substring("node".length())))
                .toArray();
    }

    private long transferred() {
        return script.cluster().coverage().times("record transferred") - recordsBefore;
    }

    private long keyCountOn(int number) {
        return KEYS.stream()
                .filter(key -> !script.holders(key, "v", number).isEmpty())
                .count();
    }

    private void loseDisk(int number) {
        script.crash(number);
        script.node(number).wipe();
        script.start(number);
    }

    private void joinImmediately() {
        script.requestOrFail(1, new CoordinatorMessages.Join(new Member("node4", SimSettings.address("node4"))));
        script.start(4);
    }

    /** Starts an operation, and returns the expected members after it. Node 3 rebuilds, and node 4 joins or leaves. */
    private int[] begin(String operation) {
        switch (operation) {
            case "rebuild" -> loseDisk(3);
            case "move" -> script.requestMoveTo(1, 2, 3, 4);
            case "leave" -> script.requestOrFail(1, new CoordinatorMessages.Leave("node4", true));
            default -> joinImmediately();
        }
        script.drop(REPAIRS);
        return IntStream.rangeClosed(1, operation.matches("rebuild|leave") ? 3 : 4)
                .toArray();
    }

    private void assertAllArrive(int... members) {
        script.awaitMembers(members);
        for (String key : KEYS) {
            assertThat(script.holders(key, "v", replicas(key))).as(key).hasSize(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"rebuild, 100", "rebuild, 0", "move, 100", "join, 0"})
    void rebuild_move_and_join_transfer_each_record_once(String operation, int diskPercent) {
        bootstrap(3, diskPercent);

        int[] members = begin(operation);

        assertAllArrive(members);
        assertThat(transferred()).isEqualTo(keyCountOn(members.length));
    }

    /** Delays each page by 100 ms, and returns the records that arrive in 30 steps of 40 ms. Then lets the copy finish. */
    private long copiedOverSlowLink(String operation, boolean hasClient) {
        bootstrap(3, DISK);
        int[] members = begin(operation);
        script.await("the first page", () -> transferred() > 0);
        script.cluster().network().setInterceptor((from, call, send) -> {
            boolean isPage = call.path().equals("/internal/transfer");
            if (isPage) {
                script.cluster().time().schedule(TimeUnit.MILLISECONDS.toNanos(100), send);
            }
            return isPage;
        });
        long before = transferred();
        for (int step = 0; step < 30; step++) {
            if (hasClient) {
                script.client().write(1, KEYS.get(step), "v", RequestOptions.NONE);
            }
            script.advance(40);
        }
        long copied = transferred() - before;
        assertAllArrive(members);
        return copied;
    }

    @ParameterizedTest
    @ValueSource(strings = {"rebuild", "move"})
    void copy_yields_to_writes_that_another_node_coordinates_and_still_advances(String operation) {
        long idle = copiedOverSlowLink(operation, false);

        assertThat(copiedOverSlowLink(operation, true)).isBetween(idle / 6, 2 * idle / 3);
    }

    @Test
    void joining_node_compares_no_records_one_by_one() {
        bootstrap(3, DISK);
        begin("move");
        script.await("a third of the records", () -> transferred() > KEYS.size() / 3);
        script.drop(".* transfer");
        long scans = script.cluster().calls("bucket-digests");

        script.advance(30_000);

        assertThat(script.cluster().calls("bucket-digests")).isEqualTo(scans);
        script.drop("");
        assertAllArrive(1, 2, 3, 4);
        AntiEntropy ofNewcomer = script.node(4).process().coordinator().repair().antiEntropy();
        script.await("anti-entropy", () -> !ofNewcomer.isDue("node1"));
        assertThat(ofNewcomer.comparedRecords()).isZero();
    }

    @Test
    void leave_transfers_each_record_once() {
        bootstrap(4, DISK);
        long ofLeaver = keyCountOn(4);

        script.requestOrFail(1, new CoordinatorMessages.Leave("node4", true));

        assertAllArrive(1, 2, 3);
        assertThat(transferred()).isEqualTo(ofLeaver);
    }

    @Test
    void leaver_is_compared_before_the_members_end_the_transfer() {
        bootstrap(4, DISK);
        List<String> singleCopyKeys = IntStream.range(0, 300)
                .mapToObj(i -> "lone" + i)
                .filter(key -> IntStream.of(replicas(key)).noneMatch(replica -> replica == 3))
                .limit(48)
                .toList();
        // One member is copied and the other compared, and the leaver's offer arrives only during that comparison.
        singleCopyKeys.subList(0, 16).forEach(key -> script.injectWrite(key, "v", 1));
        singleCopyKeys.subList(16, 32).forEach(key -> script.injectWrite(key, "v", 2));
        List<String> ofLeaver = singleCopyKeys.subList(32, 48);
        ofLeaver.forEach(key -> script.injectWrite(key, "v", 4));
        long copied = KEYS.size() - keyCountOn(3) + 16;
        script.drop(REPAIRS + "|[12]>. transfer");
        script.hold("3>4 transfer");
        script.requestOrFail(1, new CoordinatorMessages.Leave("node4", true));
        script.await("the comparison with a member", () -> transferred() > copied);
        script.release();
        // The offer takes effect only after a disk write, which the comparison must outlast.
        script.hold("3>[12] transfer");
        script.advance(300);
        script.release();

        script.await("the end of the transfer", () -> !script.node(3).process().isReceiving());

        assertThat(ofLeaver).isNotEmpty().allMatch(key -> !script.holders(key, "v", 3)
                .isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rebuild", "move"})
    void records_held_by_only_one_source_are_transferred(String operation) {
        bootstrap(3, DISK);
        List<String> singleCopyKeys =
                IntStream.range(0, 20).mapToObj(i -> "lone" + i).toList();
        for (int i = 0; i < singleCopyKeys.size(); i++) {
            script.injectWrite(singleCopyKeys.get(i), "v", 1 + i % 2);
            script.injectWrite(KEYS.get(i), "newer", 1 + i % 2);
        }

        int[] members = begin(operation);
        int receiver = members.length;
        script.awaitMembers(members);

        for (int i = 0; i < singleCopyKeys.size(); i++) {
            assertHoldsIfReplica(receiver, singleCopyKeys.get(i), "v");
            assertHoldsIfReplica(receiver, KEYS.get(i), "newer");
        }
    }

    private void assertHoldsIfReplica(int number, String key, String value) {
        assertThat(!script.holders(key, value, number).isEmpty())
                .as(key)
                .isEqualTo(IntStream.of(replicas(key)).anyMatch(replica -> replica == number));
    }

    /** A copy from a disk store continues after its last key, so nothing is left to find by digests. */
    @ParameterizedTest
    @CsvSource({
        "rebuild, 3, 100",
        "rebuild, 1 2, 100",
        "rebuild, 1 2 3, 0",
        "move, 4, 100",
        "move, 1 2 3, 100",
        "join, 4, 100"
    })
    void copy_resumes_after_a_power_loss(String operation, String restarted, int diskPercent) {
        bootstrap(3, diskPercent);
        int[] members = begin(operation);
        script.await("a third of the records", () -> transferred() > KEYS.size() / 3);
        script.drop(REPAIRS + "|.* transfer");
        script.advance(2_500);
        long before = transferred();

        losePowerInTurn(restarted);
        long scans = script.cluster().calls("transfer-digests");
        script.drop(REPAIRS);

        assertAllArrive(members);
        assertThat(before).isLessThan(KEYS.size() / 2);
        assertThat(transferred())
                .isBetween(keyCountOn(members.length), keyCountOn(members.length) + Tuning.PAGE_RECORDS);
        if (diskPercent == DISK && operation.equals("rebuild")) {
            assertThat(script.cluster().calls("transfer-digests")).isEqualTo(scans);
        }
    }

    @ParameterizedTest
    @CsvSource({"rebuild, 3", "rebuild, 1 2", "move, 4", "join, 1 2 3", "leave, 1 2 3", "leave, 4"})
    void interrupted_transfer_loses_no_key_and_resurrects_no_deleted_key(String operation, String restarted) {
        bootstrap(operation.equals("leave") ? 4 : 3, DISK);
        int[] members = begin(operation);
        script.await("a third of the records", () -> transferred() > KEYS.size() / 3);
        script.drop(REPAIRS + "|.* transfer");
        assertThat(script.areStable(members)).isFalse();
        List<String> deleted = KEYS.stream().filter(key -> key.endsWith("7")).toList();
        deleted.forEach(key -> assertThat(script.client().put(1, key, null, RequestOptions.NONE))
                .isEqualTo("written"));

        losePowerInTurn(restarted);
        script.drop(REPAIRS);

        script.awaitMembers(members);
        for (String key : KEYS) {
            assertThat(script.holders(key, deleted.contains(key) ? "absent" : "v", replicas(key)))
                    .as(key)
                    .hasSize(3);
        }
    }

    private void losePowerInTurn(String numbers) {
        for (String number : numbers.split(" ", -1)) {
            script.crash(Integer.parseInt(number));
            script.start(Integer.parseInt(number));
            script.advance(1_000);
        }
    }

    @Test
    void saved_transfer_position_is_ignored_when_its_records_are_gone() {
        bootstrap(3, DISK);
        begin("rebuild");
        script.await("half of the records", () -> transferred() > KEYS.size() / 2);
        script.drop(REPAIRS + "|.* transfer");
        script.advance(2_500);
        script.crash(3);
        Map<String, byte[]> position =
                Map.of("transfer.json", script.node(3).copyFiles().get("transfer.json"));
        script.node(3).restore(position, false);

        script.start(3);
        long scans = script.cluster().calls("transfer-digests");
        script.drop(REPAIRS);

        assertAllArrive(1, 2, 3);
        assertThat(script.cluster().calls("transfer-digests")).isEqualTo(scans);
    }

    @ParameterizedTest
    @ValueSource(ints = {DISK, MEMORY})
    void node_on_old_files_fetches_only_what_it_missed(int diskPercent) {
        bootstrap(3, diskPercent);
        script.crash(3);
        Map<String, byte[]> old = script.node(3).copyFiles();
        script.start(3);
        script.awaitMembers(1, 2, 3);
        List<String> missed = KEYS.subList(0, 50);
        missed.forEach(key -> script.injectWrite(key, "newer", 1, 2, 3));
        script.crash(3);
        script.node(3).restore(old, false);
        // The check of old files fetches records, but anti-entropy must not send any.
        script.drop(".* replicate");

        script.start(3);
        script.awaitMembers(1, 2, 3);

        assertThat(missed).allMatch(key -> !script.holders(key, "newer", 3).isEmpty());
        assertThat(transferred()).isEqualTo(missed.size());
    }

    @Test
    void source_that_loses_its_disk_after_its_offer_does_not_count() {
        bootstrap(3, DISK);
        List<String> acknowledged =
                IntStream.range(0, 20).mapToObj(i -> "pair" + i).toList();
        acknowledged.forEach(key -> script.injectWrite(key, "v", 1, 2));
        String withoutNode2 = REPAIRS + "|.>2 transfer|1>. transfer";
        script.drop(withoutNode2 + "|4>1 transfer");
        joinImmediately();
        script.await("the copy", () -> transferred() > 0);
        script.hold("4>1 digests");
        script.drop(withoutNode2);
        script.await("the comparison with node 1", script::hasHeldCalls);

        script.crash(1);
        script.node(1).wipe();
        script.start(1);
        script.release();
        script.advance(10_000);

        assertThat(script.node(4).process().isReceiving()).isTrue();
        // Node 1 receives only its present keys again, so it cannot stand in for node 2 afterwards either.
        script.drop(REPAIRS + "|4>2 transfer");
        script.await("the rebuild", () -> !script.node(1).process().isReceiving());
        script.advance(10_000);
        assertThat(script.node(4).process().isReceiving()).isTrue();
        script.drop(REPAIRS);
        script.awaitMembers(1, 2, 3, 4);
        acknowledged.forEach(key -> assertHoldsIfReplica(4, key, "v"));
    }
}
