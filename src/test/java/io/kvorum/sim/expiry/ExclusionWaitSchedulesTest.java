package io.kvorum.sim.expiry;

import static io.kvorum.sim.expiry.PurgeScript.IF_ABSENT;
import static io.kvorum.sim.expiry.PurgeScript.IF_PRESENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.StorageMessages;
import io.kvorum.request.RequestOptions;
import io.kvorum.ring.Ring;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.sim.cluster.SimSettings;
import io.kvorum.sim.cluster.Tuning;
import io.kvorum.storage.EngineType;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.testing.Versions;
import io.kvorum.version.Record;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neither a change of members nor a full node keeps the excluded node c from returning, or the others from purging. */
class ExclusionWaitSchedulesTest {

    private static final MemorySettings SMALL_MEMORY = new MemorySettings(60_000, 1 << 20, 0, 0, 2_048);
    private static final long DISK_RESERVE = 10_000_000;
    private static final String LARGE = "v".repeat(1_000);

    private final PurgeScript script = new PurgeScript(EngineType.MEMORY, Tuning.AMPLE_MEMORY, 1, "{}");
    private final SimNode a = script.a;
    private final SimNode b = script.b;
    private final SimNode c = script.c;

    private static List<String> keys(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private long times(String event) {
        return script.cluster.coverage().times(event);
    }

    private void awaitComparisons() {
        script.awaitWithin(60, "the comparisons", () -> script.cluster.running().stream()
                .map(node -> node.exclusions().of(c.id()))
                .allMatch(entry -> entry.compared() > entry.forgotten()));
    }

    private boolean hasPassed() {
        return c.isUp()
                && c.exclusions().of(c.id()).passed() > 0
                && !c.exclusions().excludes(c.id());
    }

    private void deleteAndAwaitPurge(String reservedKey) {
        script.write(reservedKey, null, IF_PRESENT);
        script.awaitWithin(
                90, "the purge", () -> a.storedRecord(reservedKey) == null && b.storedRecord(reservedKey) == null);
    }

    private void restartWith(SimNode node, MemorySettings memory) {
        node.kill();
        node.limitMemory(memory);
        script.start(node);
    }

    @Test
    void node_returns_after_a_join_while_another_member_is_down() {
        List<String> kept = keys("kept", 20);
        List<String> deleted = keys("deleted", 20);
        kept.forEach(key -> script.write(key, "live", IF_ABSENT));
        deleted.forEach(key -> script.write(key, "old", IF_ABSENT));
        script.advanceSeconds(1);
        c.kill();
        script.join();
        script.start();
        deleted.forEach(key -> script.write(key, null, IF_PRESENT));
        script.awaitWithin(120, "the purge", () -> deleted.stream()
                .filter(key -> a.process().replicasOf(key).containsAll(List.of(a.id(), b.id())))
                .allMatch(script::isPurged));
        a.kill();

        c.start();
        script.awaitWithin(20, "the check", this::hasPassed);

        assertThat(deleted).noneMatch(key -> c.storedState(key).hasValue());
        assertThat(kept)
                .filteredOn(key -> c.process().replicasOf(key).contains(c.id()))
                .isNotEmpty()
                .allMatch(key -> c.storedState(key).hasValue());
        assertThat(kept).allMatch(key -> script.storedValues(key).size() >= 2);
    }

    @Test
    void former_replica_sets_nothing_aside_on_the_word_of_one_replica() {
        Ring grown = a.process()
                .coordinator()
                .members()
                .membership()
                .ring()
                .placement()
                .ring(0, a.process().topology().ringOf(List.of(a.id(), b.id(), c.id(), SimSettings.id(3))));
        String lost = keys("lost", 100).stream()
                .filter(key -> !grown.replicas(key).contains(c.id()))
                .findFirst()
                .orElseThrow();
        script.write(lost, "old", IF_ABSENT);
        script.advanceSeconds(1);
        c.kill();
        script.join();
        awaitComparisons();
        deleteAndAwaitPurge(lost);
        List<SimNode> silent =
                script.cluster.running().stream().filter(node -> node != b).toList();
        // The check begins beside all members, and then hears only from b.
        script.cluster
                .network()
                .setInterceptor(
                        (from, call, send) -> from.equals(c.id()) && call.path().equals("/internal/fetch"));
        c.start();
        script.advanceSeconds(4);
        silent.forEach(SimNode::kill);
        script.advanceSeconds(4);
        script.cluster.network().setInterceptor((from, call, send) -> false);
        script.advanceSeconds(15);

        assertThat(c.storedState(lost).hasValue()).isTrue();
        assertThat(hasPassed()).isFalse();
    }

    @Test
    void member_list_waits_until_the_disk_has_forgotten_the_comparison() {
        c.kill();
        awaitComparisons();
        script.advanceSeconds(1);
        a.disk().failOpensOf(name -> name.startsWith("lives"));

        script.request(a, new CoordinatorMessages.Learn(a.process().topology().leave(b.id())));

        assertThat(a.process().topology().isMember(b.id())).isTrue();
    }

    /** Lets c miss a change of a value, and return without room for new values. */
    private void returnFull(String resource, boolean hasReserve) {
        script.write("gone", "old", IF_ABSENT);
        if (resource.equals("memory")) {
            restartWith(c, SMALL_MEMORY);
        }
        keys("filler", 70).forEach(key -> script.put(key, LARGE));
        script.advanceSeconds(1);
        c.kill();
        keys("filler", hasReserve ? 1 : 20).forEach(key -> script.put(key, LARGE + LARGE));
        awaitComparisons();
        if (resource.equals("disk")) {
            c.configure(c.config().with(JsonObject.of("limits", JsonObject.of("diskReserveBytes", DISK_RESERVE))));
            c.disk().setCapacity(c.disk().usedBytes() + DISK_RESERVE * (hasReserve ? 3 : 1) / 4);
        }
        c.start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "memory"})
    void full_node_stores_later_values_in_its_reserve_and_returns(String resource) {
        returnFull(resource, true);

        script.awaitWithin(15, "the check", this::hasPassed);

        assertThat(c.storedState("filler0")).isEqualTo(a.storedState("filler0"));
        deleteAndAwaitPurge("gone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "memory"})
    void node_without_room_for_its_check_is_excluded_again_and_returns_later(String resource) {
        returnFull(resource, false);
        script.advanceSeconds(10);
        assertThat(times("check waits for room")).isOne();
        assertThat(times("excluded member is full")).isEqualTo(2);
        assertThat(times("old files wait for a member")).isZero();

        deleteAndAwaitPurge("gone");
        // The values that c still tries to store are purged too.
        List<String> changed = keys("filler", 20);
        changed.forEach(script::delete);
        script.awaitWithin(120, "the purge", () -> changed.stream()
                .allMatch(key -> a.storedRecord(key) == null && b.storedRecord(key) == null));
        assertThat(hasPassed()).isFalse();
        assertThat(a.exclusions().of(c.id()).number()).isEqualTo(2);

        if (resource.equals("disk")) {
            c.disk().setCapacity(Long.MAX_VALUE);
        } else {
            restartWith(c, Tuning.AMPLE_MEMORY);
        }
        script.awaitWithin(15, "the check", this::hasPassed);
        assertThat(script.storedValues("gone")).isEmpty();
        assertThat(changed).allMatch(key -> script.storedValues(key).isEmpty());
    }

    @Test
    void copies_of_an_excluded_node_do_not_yield_to_the_requests_that_it_refuses() {
        returnFull("disk", false);
        script.advanceSeconds(10);
        long before = c.process().countedRequests();

        assertThat(script.tryWrite(c, "key", "v", RequestOptions.NONE).failed()).isTrue();

        assertThat(c.process().countedRequests()).isEqualTo(before);
        assertThat(a.process().countedRequests()).isPositive();
    }

    /** Fills a with keys that end at once, and leaves some tombstones and lasting values on b alone. */
    private List<String> fillSurvivor(int lastingValues) {
        // The short queue keeps one page from passing the limit as a whole.
        restartWith(a, new MemorySettings(SMALL_MEMORY.recordBytes(), 12_000, 0, 0, 2_048));
        script.awaitWithin(10, "a votes", a::canVote);
        c.kill();
        script.advanceSeconds(2);
        List<String> ending = keys("k".repeat(400), 160).stream()
                .takeWhile(key -> script.tryWrite(b, key, "v", PurgeScript.ttl(IF_ABSENT, 1))
                        .succeeded())
                .toList();
        assertThat(ending).hasSizeBetween(10, 159);
        long now = b.clock().wallMillis();
        List<Record> onlyOnB = Stream.concat(
                        keys("lasting", lastingValues).stream()
                                .map(key -> Versions.first(
                                        key, "writer@" + Integer.toHexString(key.hashCode()), now, LARGE)),
                        keys("e".repeat(400), 160).stream()
                                .map(key ->
                                        Versions.first(key, "writer@" + Integer.toHexString(key.hashCode()), now, "v"))
                                .map(record -> Record.of(
                                        record.key(), record.versioned().withoutValues(value -> true))))
                .toList();
        script.request(b, new StorageMessages.Receive(onlyOnB));
        assertThat(a.exclusions().excludesAny()).isFalse();
        assertThat(a.storedRecord("lasting0")).isNull();
        return ending;
    }

    @Test
    void survivor_that_fills_up_before_the_exclusion_purges() {
        List<String> ending = fillSurvivor(1);

        script.awaitWithin(90, "the purge", () -> ending.stream().allMatch(script::isPurged));

        assertThat(a.storedState("lasting0").hasValue()).isTrue();
        script.write("new", "v", IF_ABSENT);
    }

    @Test
    void survivor_without_room_for_live_values_is_no_witness_and_says_why() {
        fillSurvivor(70);

        script.awaitWithin(90, "the warning", () -> times("comparison waits for room") > 0);
        script.advanceSeconds(15);

        assertThat(times("comparison waits for room")).isOne();
        assertThat(a.exclusions().of(c.id()).compared()).isZero();
    }
}
