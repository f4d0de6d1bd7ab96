package io.kvorum.sim.expiry;

import static io.kvorum.sim.expiry.PurgeScript.IF_ABSENT;
import static io.kvorum.sim.expiry.PurgeScript.IF_PRESENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Exclusion;
import io.kvorum.cluster.Exclusions;
import io.kvorum.cluster.Member;
import io.kvorum.failure.KvorumException;
import io.kvorum.replication.purge.ReservedPurgeRequest;
import io.kvorum.replication.trust.FileTrust;
import io.kvorum.request.RequestOptions;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Schedules in which node c stays away until a and b have excluded it. With these settings that takes 26 seconds. */
class ExclusionSchedulesTest {

    private static final String GONE = "gone";
    private static final String KEPT = "kept";
    private static final Exclusion FIRST = new Exclusion("node3", 1);

    private PurgeScript script;
    private SimNode a;
    private SimNode b;
    private SimNode c;

    private void start(EngineType engine) {
        start(engine, "{}");
    }

    private void start(EngineType engine, String settings) {
        script = new PurgeScript(engine, settings);
        a = script.a;
        b = script.b;
        c = script.c;
        script.write(GONE, "old", IF_ABSENT);
        script.write(KEPT, "live", IF_ABSENT);
        script.advanceSeconds(1);
    }

    private void start() {
        start(EngineType.MEMORY);
    }

    private void setCutOff(SimNode node, boolean isCutOff) {
        Stream.of(a, b, c)
                .filter(other -> other != node)
                .forEach(other -> script.setPartitioned(node, other, isCutOff));
    }

    private void drop(String... routes) {
        List<String> paths =
                Stream.of(routes).map(route -> "/internal/" + route).toList();
        script.cluster.network().setInterceptor((from, call, send) -> paths.contains(call.path()));
    }

    private void purgeWithoutC(String... keys) {
        Stream.of(keys).forEach(key -> script.write(key, null, key.equals(GONE) ? IF_PRESENT : RequestOptions.NONE));
        script.awaitWithin(120, "the purge", () -> Stream.of(keys)
                .allMatch(key -> a.storedRecord(key) == null && b.storedRecord(key) == null));
    }

    private void awaitPassed(SimNode node, long number) {
        script.awaitWithin(
                30, "the check", () -> node.canVote() && entry(node, node).passed() >= number);
        script.advanceSeconds(2);
        assertThat(entry(node, node).passed()).isEqualTo(number);
    }

    private static Exclusions.Entry entry(SimNode at, SimNode of) {
        return at.exclusions().of(of.id());
    }

    private long times(String event) {
        return script.cluster.coverage().times(event);
    }

    /** Whether the node takes part in a purge under the exclusion. */
    private boolean agrees(SimNode node, Exclusion without) {
        var request = new ReservedPurgeRequest(0, List.of("other"), false, without);
        return script.request(node, new CoordinatorMessages.PurgeReserved(request))
                        .result()
                != null;
    }

    private void assertServesTheLatest(SimNode node) {
        assertThat(script.tryWrite(node, KEPT, "stolen", IF_ABSENT).cause())
                .isInstanceOfSatisfying(
                        KvorumException.class,
                        refusal -> assertThat(refusal.code().status()).isEqualTo(412));
        script.write(node, GONE, "new", IF_ABSENT);
    }

    @ParameterizedTest
    @CsvSource({"MEMORY,killed", "DISK,killed", "MEMORY,frozen", "DISK,cut off"})
    void excluded_node_serves_beside_one_other_and_brings_nothing_back(EngineType engine, String absence) {
        start(engine);
        script.put("plain", "old");
        script.advanceSeconds(1);
        switch (absence) {
            case "killed" -> c.kill();
            case "frozen" -> c.pause();
            default -> setCutOff(c, true);
        }
        purgeWithoutC(GONE, "plain");
        assertThat(a.process().coordinator().repair().hintedHandoff().waiting(c.id()))
                .isZero();

        b.kill();
        setCutOff(c, false);
        c.resume();
        c.start();
        awaitPassed(c, 1);

        assertThat(script.storedValues("plain")).isEmpty();
        assertServesTheLatest(c);
        assertThat(times("restarted after an exclusion")).isEqualTo(absence.equals("killed") ? 0 : 1);
    }

    @Test
    void short_absence_excludes_nobody() {
        start();
        c.kill();
        script.advanceSeconds(24);
        script.start(c);

        assertThat(entry(a, c).number()).isZero();
        assertThat(times("check after an exclusion")).isZero();
    }

    @Test
    void node_that_one_member_reaches_is_not_excluded() {
        start();
        script.setPartitioned(a, c, true);
        script.advanceSeconds(45);

        assertThat(entry(a, c).number() + entry(c, a).number()).isZero();
        assertThat(times("compared without a member")).isZero();
    }

    @Test
    void cluster_that_was_suspended_for_an_hour_excludes_nobody() {
        start();
        List.of(a, b, c).forEach(SimNode::pause);
        script.advanceSeconds(3_600);
        List.of(a, b, c).forEach(SimNode::resume);
        script.advanceSeconds(3);

        assertThat(entry(a, b).number() + entry(a, c).number() + entry(b, a).number())
                .isZero();
        script.write(c, GONE, null, IF_PRESENT);
        assertServesTheLatest(c);
    }

    @ParameterizedTest
    @CsvSource({"node1,node3", "node3,node1"})
    void excluded_node_counts_for_no_request_until_it_has_checked(String from, String to) {
        start();
        setCutOff(c, true);
        purgeWithoutC(GONE);
        script.cluster.network().setInterceptor((sender, call, send) -> !call.path()
                .equals("/internal/received"));
        setCutOff(c, false);

        Member callee = new Member(to, SimSettings.address(to));
        var response = script.cluster.node(from).process().coordinator().peers().received(callee, GONE);
        script.advanceSeconds(1);

        assertThat(response.cause()).hasMessageContaining("node3 has yet to check");
    }

    @Test
    void write_that_the_only_witness_had_missed_survives() {
        start();
        setCutOff(a, true);
        script.write(b, "missed", "live", RequestOptions.NONE);
        c.kill();
        drop("replicate", "fetch");
        setCutOff(a, false);
        script.awaitWithin(45, "the comparison", () -> times("compared without a member") == 2);

        assertThat(a.storedState("missed").values()).hasSize(1);
    }

    @Test
    void holder_agrees_only_under_its_own_open_and_compared_number() {
        start();
        script.cluster
                .network()
                .setInterceptor(
                        (from, call, send) -> from.equals(b.id()) && call.path().equals("/internal/transfer"));
        c.kill();
        script.awaitWithin(45, "one comparison", () -> times("compared without a member") == 1);
        script.advanceSeconds(8);
        assertThat(agrees(b, FIRST)).isFalse();
        assertThat(agrees(a, new Exclusion(c.id(), 2))).isFalse();
        assertThat(agrees(a, FIRST)).isTrue();

        drop("fetch");
        c.start();
        script.advanceSeconds(2);

        assertThat(entry(c, c).passed()).isZero();
        assertThat(agrees(a, FIRST)).isFalse();
    }

    @Test
    void restart_of_a_live_member_takes_a_new_number() {
        start();
        c.kill();
        script.awaitWithin(45, "the comparison", () -> times("compared without a member") == 2);
        a.kill();
        a.start();
        script.advanceSeconds(5);
        purgeWithoutC(GONE);
        assertThat(entry(a, c).number()).isEqualTo(2);

        // The node restarts again, so it has not heard from every member when it is the only witness.
        b.kill();
        a.kill();
        a.start();
        c.start();
        awaitPassed(c, 2);
        assertServesTheLatest(c);
    }

    @Test
    void returning_node_inherits_the_floor() {
        start();
        c.kill();
        purgeWithoutC(GONE);
        drop("transfer");
        c.start();
        awaitPassed(c, 1);

        long floor = script.request(a, new StorageMessages.GetPurgeHorizon())
                .result()
                .reservedMillis();
        assertThat(script.request(c, new StorageMessages.GetPurgeHorizon())
                        .result()
                        .reservedMillis())
                .isEqualTo(floor)
                .isPositive();
    }

    @Test
    void returning_node_passes_before_it_has_fetched_all_that_it_missed() {
        start(EngineType.MEMORY, "{'tasks':{'maxBytesPerSecond':65536}}");
        c.kill();
        purgeWithoutC(GONE);
        List<String> missed =
                IntStream.range(0, 200).mapToObj(i -> "missed" + i).toList();
        missed.forEach(key -> script.put(key, "v".repeat(20_000)));
        c.start();

        script.awaitWithin(10, "the check", () -> c.canVote() && entry(c, c).passed() == 1);

        assertThat(missed).anyMatch(key -> c.storedRecord(key) == null);
        script.awaitWithin(300, "anti-entropy", () -> missed.stream().allMatch(key -> c.storedRecord(key) != null));
    }

    @Test
    void emptied_node_takes_no_record_from_an_excluded_one() {
        start();
        setCutOff(c, true);
        purgeWithoutC(GONE);
        b.kill();
        b.wipe();
        b.start();
        script.advanceSeconds(3);
        script.setPartitioned(b, c, false);
        script.advanceSeconds(15);
        assertThat(b.storedState(GONE).values()).isEmpty();

        setCutOff(c, false);
        script.start();
        assertThat(script.storedValues(GONE)).isEmpty();
    }

    private void returnWhileAIsDownAndThenLoseB() {
        a.kill();
        c.start();
        awaitPassed(c, 1);
        setCutOff(b, true);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void returned_node_does_not_vouch_for_files_from_before_a_purge(long numberInFiles) {
        start();
        c.kill();
        script.awaitWithin(60, "the exclusion", () -> entry(a, c).compared() == numberInFiles);
        Map<String, byte[]> files = a.copyFiles();
        purgeWithoutC(GONE);
        returnWhileAIsDownAndThenLoseB();

        a.restore(files, false);
        a.start();
        script.advanceSeconds(15);
        assertThat(c.storedState(GONE).values()).isEmpty();
        assertThat(a.process()
                        .coordinator()
                        .members()
                        .incarnationMonitor()
                        .incarnations()
                        .own()
                        .generation())
                .as("the generation, which grows when a node learns of a loss")
                .isEqualTo(2);

        setCutOff(b, false);
        script.start();

        assertThat(script.storedValues(GONE)).isEmpty();
        assertServesTheLatest(a);
    }

    @Test
    void returning_node_exposes_the_old_files_of_a_member_that_only_it_reaches() {
        start();
        c.kill();
        script.awaitWithin(60, "the exclusion", () -> entry(a, c).compared() == 1);
        Map<String, byte[]> files = a.copyFiles();
        purgeWithoutC(GONE);
        // Writes advance a's incarnation beyond what its next start can reach.
        for (int i = 0; i < 8; i++) {
            script.put("filler", "v" + i);
            script.advanceSeconds(3);
        }
        a.kill();
        a.restore(files, false);
        script.setPartitioned(a, b, true);
        // Without statuses, c vouches for a before it can learn what b knows.
        drop("horizon");
        a.start();
        c.start();
        script.advanceSeconds(4);

        drop();
        script.advanceSeconds(20);

        assertThat(c.storedState(GONE).values()).isEmpty();
        assertThat(b.storedState(GONE).values()).isEmpty();
    }

    @Test
    void returned_node_vouches_for_the_latest_files_of_a_member_that_was_down() {
        start();
        c.kill();
        purgeWithoutC(GONE);
        returnWhileAIsDownAndThenLoseB();

        a.start();
        script.awaitWithin(10, "a serves", () -> a.isUp() && a.canVote());

        assertServesTheLatest(a);
    }

    /** Of seven members, the returning node first reaches only an emptied replica and two others, which are too few to vouch. */
    @Test
    void one_witness_decides_beside_an_emptied_replica() {
        script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 7, 0, "{'cluster':{'vnodes':1}}");
        c = script.c;
        String key = keyWithCAt(2);
        SimNode emptied = replica(key, 0);
        a = replica(key, 1);
        b = replica(keyWithCAt(0), 1);
        script.write(a, key, "old", RequestOptions.NONE);
        script.advanceSeconds(1);
        c.kill();
        script.write(a, key, null, RequestOptions.NONE);
        script.awaitWithin(120, "the purge", () -> script.isPurged(key));
        emptied.kill();
        emptied.wipe();
        emptied.start();
        script.advanceSeconds(3);

        script.cluster.running().stream()
                .filter(node -> !List.of(emptied, a, b).contains(node))
                .forEach(node -> script.setPartitioned(c, node, true));
        c.start();
        script.advanceSeconds(8);
        assertThat(c.process().coordinator().members().incarnationMonitor().trust())
                .isEqualTo(new FileTrust.CheckingAfterExclusion(true));
        script.cluster.network().healAll();
        script.start();

        assertThat(entry(c, c).passed()).isEqualTo(1);
        assertThat(script.storedValues(key)).isEmpty();
    }

    private String keyWithCAt(int position) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "key" + i)
                .filter(key -> replica(key, position) == c)
                .findFirst()
                .orElseThrow();
    }

    private SimNode replica(String key, int position) {
        return script.cluster.node(c.process().replicasOf(key).get(position));
    }

    @Test
    void two_nodes_that_exclude_each_other_recover_without_the_third() {
        start();
        c.kill();
        purgeWithoutC(GONE);
        setCutOff(a, true);
        c.start();
        awaitPassed(c, 1);
        script.awaitWithin(60, "the second exclusion", () -> entry(c, a).compared() == 1);

        b.kill();
        setCutOff(a, false);
        awaitPassed(a, 1);
        assertServesTheLatest(a);
    }
}
