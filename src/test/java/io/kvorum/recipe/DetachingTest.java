package io.kvorum.recipe;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.client.PutOptions;
import io.kvorum.client.RejectedException;
import io.kvorum.client.UnavailableException;
import io.kvorum.client.UnknownOutcomeException;
import io.kvorum.failure.FailureCode;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.VirtualTime;
import io.kvorum.text.Sha256;
import io.kvorum.version.Value;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Locks that are detached and attached in virtual time, while requests and answers get lost. */
class DetachingTest {
    private static final long LEASE = 3000;
    private static final long MARGIN = 1000;
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final LockOptions OPTIONS = LockOptions.DEFAULT
            .lease(Duration.ofMillis(LEASE))
            .margin(Duration.ofMillis(MARGIN))
            .holder("Ada");

    private long skew;
    private final VirtualTime time = new VirtualTime();
    private final MemoryKvClient cluster = new MemoryKvClient(() -> time.clock().wallMillis() + skew);
    private final Loop loop = new Loop(cluster, time.clock(), time.scheduler(), new Random(1)::nextLong);

    private Future<Lease> take(LockOptions options) {
        Acquisition acquisition = new Acquisition(
                loop, new LockKey(loop, "seat", options.maxWait(Duration.ZERO)), refusal -> {}, () -> 0);
        acquisition.ask();
        return acquisition.result();
    }

    private Future<Lease> attach(String secret) {
        return attach(secret, OPTIONS);
    }

    private Future<Lease> attach(String secret, LockOptions options) {
        return AttachingKey.attach(
                loop, "seat", secret, options, Promise.<Void>promise().future());
    }

    private String detached() {
        return await(await(take(OPTIONS)).detach(TTL));
    }

    private JsonObject stored() {
        return new JsonObject(cluster.value().asText());
    }

    @Test
    void the_former_holder_has_no_say_and_the_new_one_renews_and_releases() {
        Lease former = await(take(OPTIONS));
        String secret = await(former.detach(TTL));
        assertThat(former.isHeld()).isFalse();
        assertThat(time.pendingTimers()).isZero();
        await(former.release());
        await(former.releaseNow());
        assertThat(await(former.extend(TTL, TTL))).isFalse();
        awaitFailure(former.detach(TTL), IllegalStateException.class);
        time.advance(10 * LEASE);
        assertThat(take(OPTIONS).cause()).hasMessage("The lock \"seat\" is held by Ada");
        assertThat(await(LockKey.holder(cluster, "seat"))).map(Leader::holder).hasValue("Ada");

        Lease next = await(attach(secret, OPTIONS.holder("Bob")));
        time.advance(10 * LEASE);
        assertThat(next.isHeld()).isTrue();
        assertThat(next.token()).isGreaterThan(former.token());
        assertThat(stored().getString("holder")).isEqualTo("Bob");
        await(next.release());
        assertThat(cluster.value()).isNull();
        assertThat(former.lost().isComplete()).isFalse();
    }

    @Test
    void the_stored_value_is_that_of_the_other_languages() throws IOException {
        JsonObject shared =
                new JsonObject(Files.readString(Path.of("src/clients/lock-cases.json"))).getJsonObject("detached");
        JsonObject value = shared.getJsonObject("value");
        await(cluster.put("lock:seat", Value.json(value.encode()), PutOptions.DEFAULT));

        String secret = await(await(attach(shared.getString("secret"))).detach(TTL));
        assertThat(stored()).isEqualTo(value.put("id", Sha256.hex(secret)));
    }

    @ParameterizedTest
    @CsvSource({"1, 0, 1", "60000, 0, 60000", "1000, 5000, 5000"})
    void others_stay_out_for_the_ttl_without_a_margin_or_for_the_least_time(long ttl, long atLeast, long expected) {
        Lease lease = await(take(OPTIONS.atLeast(Duration.ofMillis(atLeast))));
        String secret = await(lease.detach(Duration.ofMillis(ttl)));
        time.advance(expected - 1);
        assertThat(cluster.value()).isNotNull();
        time.advance(1);
        assertThat(await(attach(secret))).isNull();
        assertThat(cluster.value()).isNull();
    }

    @Test
    void a_wrong_or_used_secret_gets_nothing_at_once() {
        String secret = detached();
        assertThat(await(attach(stored().getString("id")))).isNull();
        assertThat(await(attach(""))).isNull();
        Lease attached = await(attach(secret));
        assertThat(await(attach(secret))).isNull();
        await(attached.release());
        assertThat(await(attach(secret))).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"ANSWER_LATE", "ANSWER_LOST", "REQUEST_LATE"})
    void a_renewal_in_flight_neither_stops_nor_undoes_it(Fault ofRenewal) {
        Lease lease = await(take(OPTIONS));
        cluster.plan(ofRenewal);
        time.advance(LEASE / 3);
        String secret = await(lease.detach(TTL));
        cluster.deliver();
        time.advance(10 * LEASE);
        assertThat(await(attach(secret)).isHeld()).isTrue();
        assertThat(lease.lost().isComplete()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "ANSWER_LOST", "REQUEST_LATE"})
    void both_writes_get_past_a_fault(Fault fault) {
        Lease lease = await(take(OPTIONS));
        cluster.plan(fault);
        String secret = await(lease.detach(TTL));
        cluster.plan(fault);
        Future<Lease> attached = attach(secret, OPTIONS.atLeast(TTL));
        time.advance(500);
        cluster.deliver();
        cluster.deliver();
        time.advance(10 * LEASE);
        assertThat(await(attached).isHeld()).isTrue();
    }

    @Test
    void a_lock_whose_secret_nobody_got_is_released_after_the_outage() {
        Lease lease = await(take(OPTIONS));
        cluster.otherwise(() -> Fault.REQUEST_LATE);
        awaitFailure(lease.detach(TTL), UnknownOutcomeException.class);
        cluster.deliver();
        assertThat(stored().getBoolean("detached")).isTrue();
        assertThat(lease.isHeld()).isFalse();

        cluster.otherwise(() -> Fault.NONE);
        time.advance(1000);
        assertThat(cluster.value()).isNull();
        await(lease.release());
    }

    @Test
    void an_attempt_that_wrote_nothing_leaves_the_secret_valid() {
        String secret = detached();
        cluster.refuseLongerThan(10, FailureCode.FORBIDDEN);
        awaitFailure(attach(secret), RejectedException.class);
        cluster.refuseWrites(null);
        cluster.plan(Fault.REFUSED);
        awaitFailure(attach(secret, OPTIONS.maxWait(Duration.ZERO)), UnavailableException.class);
        assertThat(await(attach(secret)).isHeld()).isTrue();
    }

    @Test
    void of_two_who_attach_at_once_only_one_gets_the_lock() {
        String secret = detached();
        cluster.plan(Fault.REQUEST_LATE, Fault.REQUEST_LATE);
        Future<Lease> first = attach(secret);
        Future<Lease> second = attach(secret);
        cluster.deliver();
        cluster.deliver();
        time.advance(10 * LEASE);
        assertThat(await(first).isHeld()).isTrue();
        assertThat(await(second)).isNull();
    }

    @Test
    void a_lost_lock_is_not_detached() {
        Lease paused = await(take(OPTIONS));
        time.clock().advanceMillis(LEASE);
        awaitFailure(paused.detach(TTL), KvLockLostException.class);
        assertThat(cluster.value()).isNull();

        Lease replaced = await(take(OPTIONS));
        await(cluster.delete("lock:seat"));
        await(take(OPTIONS.holder("Bob")));
        awaitFailure(replaced.detach(TTL), KvLockLostException.class);
        await(replaced.release());
        assertThat(stored().getString("holder")).isEqualTo("Bob");
    }

    @Test
    void under_random_faults_pauses_and_clocks_a_secret_works_once_and_never_two_hold_the_lock() {
        Random random = new Random(Seeds.seed());
        List<Fault> faults = List.of(Fault.values());
        cluster.otherwise(() -> random.nextBoolean() ? Fault.NONE : faults.get(random.nextInt(faults.size())));
        List<Lease> holders = new ArrayList<>();
        List<Lease> overlapped = new ArrayList<>();
        List<String> secrets = new ArrayList<>(List.of("none"));
        List<String> used = new ArrayList<>();
        for (int step = 0; step < 10_000; step++) {
            skew = random.nextLong(MARGIN + 1);
            String secret = secrets.get(secrets.size() - 1);
            Future<Lease> acquired = Future.succeededFuture();
            switch (random.nextInt(8)) {
                case 0 -> acquired = take(OPTIONS);
                case 1, 2 ->
                    acquired =
                            attach(secret).onSuccess(lease -> used.addAll(lease == null ? List.of() : List.of(secret)));
                case 3 -> cluster.deliver();
                case 4 -> time.clock().advanceMillis(random.nextLong(LEASE));
                case 5 -> time.advance(random.nextLong(LEASE / 2));
                default ->
                    holders.stream().skip(Math.max(0, holders.size() - 1)).forEach(latest -> latest.detach(
                                    Duration.ofMillis(1 + random.nextLong(2 * LEASE)))
                            .onSuccess(secrets::add));
            }
            acquired.onSuccess(lease -> {
                if (lease != null) {
                    holders.stream().filter(Lease::isHeld).forEach(overlapped::add);
                    holders.add(lease);
                }
            });
        }
        assertThat(overlapped).isEmpty();
        assertThat(used).hasSizeGreaterThan(50).doesNotHaveDuplicates();
        assertThat(holders.stream().map(Lease::token)).isSorted().doesNotHaveDuplicates();
    }
}
