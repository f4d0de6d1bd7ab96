package io.kvorum.sim.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.StorageMessages;
import io.kvorum.node.storage.ScanLimits;
import io.kvorum.peer.Wire;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.replication.BusyThresholds;
import io.kvorum.replication.repair.AntiEntropy;
import io.kvorum.replication.transfer.TransferScan;
import io.kvorum.ring.Ring;
import io.kvorum.ring.Sections;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.sim.moves.MoveClient;
import io.kvorum.sim.moves.MoveScript;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how much work anti-entropy and range transfers do, and when a transfer may resume. Even-numbered nodes use the disk engine. */
@Tag("medium")
class RepairSchedulesTest {
    private static final int PAGES = 15;
    /** A source with its records on disk sends two slices in each page. */
    private static final int PAGES_FROM_DISK = (PAGES + 1) / 2;

    private static final List<String> KEYS = IntStream.range(0, PAGES * Tuning.PAGE_RECORDS)
            .mapToObj(i -> "key" + i)
            .toList();
    /** Exceeds the peer timeout. */
    private static final long HOLD_MILLIS = 700;

    private MoveScript script;

    private void bootstrap(int nodes) {
        script = MoveScript.of(nodes);
        for (int number = 1; number <= nodes; number++) {
            script.crash(number);
            start(number);
        }
        script.awaitMembers(IntStream.rangeClosed(1, nodes).toArray());
    }

    /** Each source of a transfer sends all its records, as a former member at the lower level does. */
    private void bootstrapWithoutOffers(int nodes) {
        bootstrap(nodes);
        script.cluster()
                .network()
                .setRewrite(call -> call.path().equals("/internal/transfer") ? withoutOffer(call) : call);
    }

    private static Wire.Call withoutOffer(Wire.Call call) {
        TransferCodec.Asked asked = TransferCodec.decodeRequest(call.body().getBytes());
        if (!asked.request().scan().equals(TransferScan.OFFER)) {
            return call;
        }
        Buffer body = Buffer.buffer(TransferCodec.encodeRequest(asked.request().with(TransferScan.ALL), null));
        return new Wire.Call(
                call.method(),
                call.address(),
                call.path(),
                call.headers(),
                call.contentType(),
                body,
                call.timeoutMillis());
    }

    private void start(int number) {
        int diskPercent = number % 2 == 0 ? 100 : 0;
        script.cluster()
                .tune(new Tuning(BusyThresholds.DEFAULT, 0, Tuning.AMPLE_MEMORY, diskPercent, ScanLimits.DEFAULT)
                        .asIfLarge());
        script.start(number);
    }

    private void loseDisk(int number) {
        script.crash(number);
        script.node(number).wipe();
        start(number);
    }

    private long pages() {
        return script.cluster().coverage().times("range transfer page");
    }

    private void awaitPages(int more) {
        long until = pages() + more;
        script.await("pages", () -> pages() >= until);
    }

    private void assertReceivesAll(int number) {
        script.await(
                "the end of the transfer", () -> !script.node(number).process().isReceiving());
        assertThat(KEYS).allMatch(key -> !script.holders(key, "v", number).isEmpty());
    }

    /** With four nodes, a token divides the section, so that each replica also holds keys that another lacks. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4})
    void anti_entropy_compares_only_the_missed_record_of_a_large_section(int nodes) {
        bootstrap(nodes);
        Ring ring = script.layout(1).ring();
        int section = Sections.at(ring.rangesOf("node1").end(0) - 1);
        List<String> keys = IntStream.range(0, 500_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> Sections.of(key) == section)
                .toList();
        Function<String, int[]> replicas = key -> IntStream.rangeClosed(1, nodes)
                .filter(at -> ring.replicas(key).contains("node" + at))
                .toArray();
        keys.forEach(key -> script.injectWrite(key, "old", replicas.apply(key)));
        String missed = keys.get(0);
        script.injectWrite(missed, "new", replicas.apply(missed)[0]);

        script.advance(30_000);

        assertThat(keys).hasSizeGreaterThan(15);
        assertThat(script.holders(missed, "new", replicas.apply(missed))).hasSize(3);
        assertThat(IntStream.rangeClosed(1, nodes)
                        .mapToLong(at -> script.node(at)
                                .process()
                                .coordinator()
                                .repair()
                                .antiEntropy()
                                .comparedRecords())
                        .sum())
                .isBetween(1L, 6L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("long")
    void anti_entropy_compares_only_the_remaining_records_after_a_restart(int restarted) {
        bootstrap(2);
        script.drop(".* digests");
        KEYS.forEach(key -> script.injectWrite(key, "v", 1));
        LongSupplier missing = () -> KEYS.stream()
                .filter(key -> script.holders(key, "v", 2).isEmpty())
                .count();
        script.drop("");
        script.await("half of the repairs", () -> missing.getAsLong() < KEYS.size() / 2);
        script.drop(".* (digests|fetch|replicate)");

        script.crash(restarted);
        start(restarted);
        script.advance(20_000);
        long left = missing.getAsLong();
        AntiEntropy ofHolder = script.node(1).process().coordinator().repair().antiEntropy();
        long before = ofHolder.comparedRecords();
        script.drop("");
        script.await("the end", () -> !ofHolder.isDue("node2"));

        assertThat(left).isPositive();
        assertThat(missing.getAsLong()).isZero();
        assertThat(ofHolder.comparedRecords() - before).isEqualTo(left);
    }

    /** Delays transfer calls until they time out. They still reach the source, so only their responses are lost. */
    private void timeOutThreeCalls() {
        for (int cut = 0; cut < 3; cut++) {
            awaitPages(2);
            script.hold(".* transfer");
            script.advance(HOLD_MILLIS);
            script.release();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void wiped_node_receives_each_page_once_despite_timeouts(int receiver) {
        bootstrapWithoutOffers(2);
        KEYS.forEach(key -> script.injectWrite(key, "v", 1, 2));
        long before = pages();
        loseDisk(receiver);

        timeOutThreeCalls();

        assertReceivesAll(receiver);
        long expected = receiver == 1 ? PAGES_FROM_DISK : PAGES;
        assertThat(pages() - before).isBetween(expected, expected + 1);
        script.cluster().coverage().requireAll("transfer page repeated");
    }

    @Test
    @Tag("long")
    void copy_for_a_move_receives_each_page_once_despite_timeouts() {
        bootstrapWithoutOffers(3);
        KEYS.forEach(key -> script.injectWrite(key, "v", 1, 2, 3));
        script.requestMoveTo(1, 2, 4);
        long before = pages();

        timeOutThreeCalls();

        script.awaitMembers(1, 2, 4);
        assertReceivesAll(4);
        long expected = 2L * PAGES + PAGES_FROM_DISK;
        assertThat(pages() - before).isBetween(expected, expected + 3);
    }

    @Test
    void transfer_of_reserved_keys_resumes_after_a_timeout() {
        bootstrap(3);
        KEYS.forEach(key -> script.client().put(1, key, "v", MoveClient.IF_ABSENT));
        script.await("the slower source has caught up", () -> KEYS.stream()
                .allMatch(key -> script.node(2).storedState(key).isReserved()));
        LongSupplier requestedPages = () -> script.cluster().coverage().times("page of reserved keys asked");
        long before = requestedPages.getAsLong();

        loseDisk(3);
        script.await("half of the pages of both sources", () -> requestedPages.getAsLong() >= before + PAGES);
        script.hold(".* reserved");
        script.advance(HOLD_MILLIS);
        script.release();
        script.advance(10_000);

        assertThat(requestedPages.getAsLong() - before).isBetween(2L * (PAGES + 1), 2L * (PAGES + 3));
        script.crash(1);
        assertThat(script.client().get(3, "key0", MoveClient.LINEARIZABLE)).isEqualTo("v");
    }

    @Test
    void cursor_from_before_a_restart_does_not_resume_an_unrelated_scan() {
        bootstrapWithoutOffers(2);
        KEYS.forEach(key -> script.injectWrite(key, "v", 1, 2));
        script.drop(".* (transfer|digests)");
        loseDisk(2);
        script.drop(".* digests");
        awaitPages(1);
        script.drop(".* (transfer|digests)");
        awaitPages(1);
        script.crash(1);
        start(1);
        // Open scans that reuse the old scan ids and have also reached their third page, but skip some keys.
        for (int walk = 0; walk < 4; walk++) {
            String cursor = script.requestOrFail(
                            1, new StorageMessages.NextSlice(KEYS.subList(0, 20)::contains, 0, false, null))
                    .cursor();
            script.requestOrFail(1, new StorageMessages.NextSlice(null, 0, false, cursor));
        }

        script.drop(".* digests");

        assertReceivesAll(2);
    }

    @Test
    void pages_from_before_the_source_held_its_ranges_do_not_count() {
        bootstrapWithoutOffers(3);
        KEYS.forEach(key -> script.injectWrite(key, "v", 1, 2, 3));
        script.drop("1>3 transfer|.* digests");
        loseDisk(1);
        awaitPages(PAGES_FROM_DISK / 2 - 1);
        script.drop("1>. transfer|3>2 transfer|.* digests");
        script.advance(HOLD_MILLIS);
        loseDisk(3);
        awaitPages(3);
        script.drop("3>. transfer|.* digests");
        assertReceivesAll(1);

        script.drop("3>2 transfer|.* digests");
        script.advance(10_000);

        assertThat(KEYS).allMatch(key -> !script.holders(key, "v", 3).isEmpty());
    }
}
