package io.kvorum.replication.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Receipt;
import io.kvorum.version.Receipts;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import org.junit.jupiter.api.Test;

class ViewKeysTest {
    @Test
    void a_cached_value_keeps_no_taken_value_alive() {
        HybridTimestamp time = HybridTimestamp.ofMillis(10_000);
        Value taken = Value.text("x".repeat(300_000));
        Receipts receipts = Receipts.of(Versioned.empty(), 0);
        receipts.put(1, time, new Receipt(0, true, time, new Dot("node1", 1), Expiry.NEVER_MILLIS, taken));
        Sibling next = new Sibling(new Dot("node1", 3), time, Value.text("idle"));
        Versioned state = receipts.attachTo(Versioned.empty().afterRound(time, next), 0);

        ViewKeys keys = new ViewKeys(new WatchMemory(Long.MAX_VALUE, () -> {}));
        ViewKey key = keys.reserve("slot");
        keys.update(key, state, false, true);

        Sibling cached = key.putWithValues.entry().versioned().last();
        assertThat(cached.value()).isEqualTo(next.value());
        assertThat(keys.bytes()).isGreaterThan(cached.attributes().fields().length);
    }
}
