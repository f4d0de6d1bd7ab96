package io.kvorum.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.MemoryKvClient;
import io.kvorum.client.MemoryKvClient.Fault;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class MapWritesTest {
    private final VirtualTime time = new VirtualTime();
    private final Map<String, Promise<Void>> underWay = new LinkedHashMap<>();
    private int timesUnused;
    private final MapWrites writes = new MapWrites(time.scheduler(), () -> timesUnused++);

    private Supplier<Future<Void>> request(String name) {
        return () -> Future.future(answer -> underWay.put(name, answer));
    }

    /** Answers the one request that may be under way. */
    private void answer(String name, Throwable failure) {
        assertThat(underWay).containsOnlyKeys(name);
        underWay.remove(name).complete(null, failure);
        time.runDue();
    }

    @Test
    void writes_of_a_key_go_one_at_a_time_and_of_waiting_puts_only_the_last() {
        writes.put("k", request("1"));
        Future<Void> replaced = writes.put("k", request("2"));
        writes.put("k", request("3"));
        writes.swap("k", request("remove"));
        Future<Void> read = writes.ended("k");
        writes.put("k", request("4"));
        answer("1", null);
        assertThat(replaced.isComplete()).isFalse();
        answer("3", null);
        assertThat(replaced.succeeded()).isTrue();
        assertThat(read.isComplete()).isFalse();
        answer("remove", null);
        assertThat(read.succeeded()).isTrue();
        answer("4", null);
        assertThat(timesUnused).isOne();
    }

    @Test
    void other_keys_do_not_wait() {
        writes.put("a", request("a"));
        writes.put("b", request("b"));
        assertThat(underWay).containsOnlyKeys("a", "b");
        assertThat(writes.ended("c").succeeded()).isTrue();
    }

    @Test
    void a_put_that_is_refused_replaces_no_other() {
        writes.put("k", request("1"));
        Future<Void> small = writes.put("k", request("small"));
        Future<Void> large = writes.put("k", request("large"));
        answer("1", null);
        answer("large", new IllegalArgumentException());
        answer("small", null);
        answer("large", new IllegalArgumentException());
        assertThat(small.succeeded()).isTrue();
        assertThat(large.failed()).isTrue();
    }

    @Test
    void no_write_is_sent_behind_one_that_may_still_arrive() {
        MemoryKvClient slow = new MemoryKvClient(() -> 1);
        slow.plan(Fault.REQUEST_LATE);
        Throwable unknown = slow.put("k", "v").cause();
        writes.put("k", request("1"));
        Future<Void> second = writes.put("k", request("2"));
        answer("1", unknown);
        assertThat(second.cause()).isSameAs(unknown);
        assertThat(underWay).isEmpty();
        assertThat(timesUnused).isOne();
    }

    @Test
    void clear_comes_after_the_writes_before_it_and_before_the_others() {
        writes.put("a", request("1"));
        writes.put("a", request("2"));
        writes.clear(request("clear"));
        writes.put("a", request("3"));
        Future<Void> size = writes.allEnded();
        answer("1", null);
        answer("2", null);
        answer("clear", null);
        assertThat(size.isComplete()).isFalse();
        answer("3", null);
        assertThat(size.succeeded()).isTrue();
        assertThat(timesUnused).isOne();
    }
}
