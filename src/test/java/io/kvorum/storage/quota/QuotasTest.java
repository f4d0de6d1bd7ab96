package io.kvorum.storage.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.storage.table.PrefixCounter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class QuotasTest {
    @Test
    void a_share_may_have_a_fraction() {
        assertThat(Quota.ofPercent("k", 12.5).limitBytes(8_000)).isEqualTo(1_000);
    }

    private long nanos;

    @Test
    void refusal_is_forgotten_after_five_minutes_but_a_quota_without_room_stays_full() {
        PrefixCounter counter = new PrefixCounter();
        Quotas quotas = new Quotas(List.of(new Quota("k", 100, false)), List.of(counter), any -> 0, () -> nanos);
        counter.add(60);
        quotas.refused(quotas.exceededBy("k", 50), 50);

        nanos += TimeUnit.SECONDS.toNanos(299);
        assertThat(quotas.usage(0).isFull()).isTrue();
        nanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(quotas.usage(0).isFull()).isFalse();

        counter.add(40);
        assertThat(quotas.usage(0).isFull()).isTrue();
    }
}
