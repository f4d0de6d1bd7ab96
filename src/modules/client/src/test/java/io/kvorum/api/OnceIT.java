package io.kvorum.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The threads, exceptions and values of {@code once}. {@code OnceTest} has the runners that die or stall. */
class OnceIT extends OneNode {
    private static final OnceOptions NO_WAIT = OnceOptions.DEFAULT.maxWait(Duration.ZERO);

    private static <T> void assertReplayed(Class<T> type, T result) throws Exception {
        assertThat(kv.once(type.getName(), type, () -> result)).isEqualTo(result);
        assertThat(TestNode.result(kv.async().once(type.getName(), type, () -> fail("The function ran again"))))
                .isEqualTo(result);
    }

    private static void assertNotStored(Throwable thrown, Object result) {
        assertThat(thrown).isInstanceOfSatisfying(ResultNotStoredException.class, lost -> assertThat(lost.result())
                .isSameAs(result));
    }

    @Test
    void every_kind_of_result_is_replayed() throws Exception {
        assertReplayed(Order.class, new Order("tea", 2));
        assertReplayed(BigDecimal.class, new BigDecimal("19.90"));
        assertReplayed(String.class, "null");
        assertReplayed(byte[].class, new byte[] {-1, 0});
        assertReplayed(Boolean.class, false);
        assertReplayed(Void.class, null);
    }

    @Test
    void a_generic_result_is_replayed_with_its_element_type() throws Exception {
        TypeRef<List<Order>> type = new TypeRef<>() {};
        List<Order> orders = List.of(new Order("tea", 2));
        assertThat(kv.onceAs("generic", type, () -> orders)).isEqualTo(orders);
        assertThat(TestNode.result(kv.async().onceAs("generic", type, () -> fail("The function ran again"))))
                .isEqualTo(orders);
    }

    /** A mock's matchers fit any parameter, as null does. An overload for another kind of type would keep both from compiling. */
    @Test
    void a_null_type_is_refused_and_is_not_ambiguous() {
        assertThat(List.<ThrowingCallable>of(
                        () -> kv.once("untyped", null, () -> "x"),
                        () -> kv.once("untyped", null, () -> "x", NO_WAIT),
                        () -> kv.async().once("untyped", null, () -> null),
                        () -> kv.async().once("untyped", null, () -> null, NO_WAIT)))
                .allSatisfy(call -> assertThat(catchThrowable(call)).isInstanceOf(NullPointerException.class));
    }

    /** Jackson writes this and cannot read it, like Spring's ResponseEntity. */
    public static final class OnlyGetters {
        private final int cents;

        OnlyGetters(int euros, int cents) {
            this.cents = 100 * euros + cents;
        }

        public int getCents() {
            return cents;
        }
    }

    @Test
    void a_result_that_cannot_be_read_comes_with_the_exception_and_stays_stored() {
        OnlyGetters receipt = new OnlyGetters(19, 90);
        assertNotStored(catchThrowable(() -> kv.once("getters", OnlyGetters.class, () -> receipt)), receipt);
        Throwable replay = catchThrowable(() ->
                TestNode.result(kv.async().once("getters", OnlyGetters.class, () -> fail("The function ran again"))));
        assertNotStored(replay.getCause(), null);
        assertThat(replay).hasMessageContaining("has run");
        assertThat(kv.once("getters", String.class, () -> fail("The function ran again")))
                .isEqualTo("{\"cents\":1990}");
    }

    @SuppressWarnings("unchecked") // as Kotlin does
    private static <E extends Throwable> String throwUnchecked(Throwable failure) throws E {
        throw (E) failure;
    }

    @Test
    void a_checked_exception_is_not_wrapped() {
        IOException declined = new IOException("declined");
        assertThatThrownBy(() -> kv.once("checked", String.class, () -> throwUnchecked(declined)))
                .isSameAs(declined);
        assertThat(kv.get("checked")).isEmpty();
    }

    @Test
    void the_function_runs_on_the_calling_thread_while_duplicates_are_refused() {
        Supplier<String> function = () -> {
            assertThatThrownBy(() -> kv.once("busy", String.class, () -> fail("The function ran again"), NO_WAIT))
                    .isInstanceOf(InProgressException.class);
            assertThatThrownBy(() -> kv.once(
                            "busy", String.class, () -> fail("The function ran again"), NO_WAIT.fingerprint("b")))
                    .isInstanceOf(FingerprintMismatchException.class);
            return Thread.currentThread().getName();
        };
        assertThat(kv.once("busy", String.class, function, OnceOptions.DEFAULT.fingerprint("a")))
                .isEqualTo(Thread.currentThread().getName());
    }

    @Test
    void the_exception_of_a_function_is_passed_on_unchanged_and_frees_the_key() {
        RuntimeException wrapped = new CompletionException(new TimeoutException());
        Supplier<String> throwing = () -> {
            throw wrapped;
        };
        assertThatThrownBy(() -> kv.once("throws", String.class, throwing)).isSameAs(wrapped);
        assertThatThrownBy(() -> TestNode.result(
                        kv.async().once("throws", String.class, () -> CompletableFuture.failedFuture(wrapped))))
                .cause()
                .isSameAs(wrapped.getCause());
        assertThat(kv.get("throws")).isEmpty();
    }

    @Test
    void a_function_that_has_lost_its_lock_never_runs_again() {
        Supplier<String> pay = () -> {
            try (FencedLock lock = kv.lock("account")) {
                kv.delete("lock:account");
                return "paid with " + lock.token();
            }
        };
        assertThatThrownBy(() -> kv.once("lost", String.class, pay)).isInstanceOf(LockLostException.class);
        assertNotStored(catchThrowable(() -> kv.once("lost", String.class, pay, NO_WAIT)), null);
    }

    /** A later version of {@link Order}. */
    public record RenamedOrder(String item, int quantity) {}

    @Test
    void a_replay_invents_no_zero_for_a_renamed_field() {
        kv.once("renamed", Order.class, () -> new Order("tea", 2));
        Throwable replay =
                catchThrowable(() -> kv.once("renamed", RenamedOrder.class, () -> fail("The function ran again")));
        assertNotStored(replay, null);
        assertThat(replay).hasMessageContainingAll("count", "quantity", "alias");
    }

    @Test
    void a_result_that_is_too_large_comes_with_the_exception() {
        byte[] large = new byte[1 << 20];
        assertNotStored(catchThrowable(() -> kv.once("large", byte[].class, () -> large)), large);
        assertNotStored(
                catchThrowable(() -> kv.once("large", byte[].class, () -> fail("The function ran again"))), null);
    }

    @Test
    void a_result_is_stored_although_its_thread_is_interrupted_and_its_client_closed() {
        try (Kvorum own = node.client().build()) {
            Object result;
            try {
                result = own.once("interrupted", String.class, () -> {
                    Thread.currentThread().interrupt();
                    return "paid";
                });
            } catch (ResultNotStoredException notYet) {
                result = notYet.result();
            }
            assertThat(Thread.interrupted()).isTrue();
            assertThat(result).isEqualTo("paid");
        }
        assertThat(kv.once("interrupted", String.class, () -> fail("The function ran again"), NO_WAIT))
                .isEqualTo("paid");
    }

    @Test
    void a_full_node_replays_and_refuses_a_new_call(@TempDir Path directory) {
        try (TestNode small = new TestNode(directory, "storage.memoryBytes=1048576");
                Kvorum own = small.client().build()) {
            own.once("paid", String.class, () -> "first");
            for (int bytes = 1 << 17; bytes > 0; bytes /= 4) {
                fill(own, bytes);
            }
            assertThat(own.once("paid", String.class, () -> fail("The function ran again")))
                    .isEqualTo("first");
            assertThatThrownBy(() -> own.once("new", String.class, () -> fail("The function has run")))
                    .isInstanceOfSatisfying(UnavailableException.class, full -> assertThat(full.code())
                            .isEqualTo("memory_full"));
        }
    }

    private static void fill(Kvorum client, int bytes) {
        assertThatThrownBy(() -> IntStream.range(0, 1000).forEach(i -> client.put(bytes + ":" + i, new byte[bytes])))
                .isInstanceOf(UnavailableException.class);
    }

    @Test
    void a_result_is_stored_although_its_call_was_cancelled() throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<String> payment = new CompletableFuture<>();
        CompletionStage<String> call = kv.async().once("cancelled", String.class, () -> {
            begun.complete(null);
            return payment;
        });
        TestNode.result(begun);
        call.toCompletableFuture().cancel(true);
        payment.complete("paid");

        assertThat(kv.once("cancelled", String.class, () -> fail("The function ran again")))
                .isEqualTo("paid");
    }
}
