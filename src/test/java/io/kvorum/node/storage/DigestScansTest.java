package io.kvorum.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.replication.digest.BucketDigests;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.kvorum.storage.table.MemorySettings;
import io.kvorum.storage.table.MemoryStore;
import io.kvorum.testing.Versions;
import io.kvorum.testing.VirtualTime;
import io.kvorum.testing.WholeSections;
import io.vertx.core.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DigestScansTest {
    private static final int KEYS = 10_000;
    private static final BucketDigests.Request SECTIONS =
            new BucketDigests.Request(new Buckets(KeyRanges.ALL, Sections.WIDTH), 0);

    private final VirtualTime time = new VirtualTime();
    private final MemoryStore store = new MemoryStore(1, new MemorySettings(1 << 28, 0, 0));
    private final DigestScans scans = new DigestScans(store::walk, 2, time.clock(), time.scheduler());

    @BeforeEach
    void hold_three_slices() {
        IntStream.range(0, KEYS).forEach(i -> store.put(Versions.first("k" + i, "a" + i % 50, 1, "v")));
    }

    private <T> T awaited(Future<T> answer) {
        time.advance(10);
        assertThat(answer.succeeded()).isTrue();
        return answer.result();
    }

    @Test
    void a_question_takes_several_slices_and_overlapping_ones_hash_no_record_twice() {
        BucketDigests begun = awaited(scans.next(SECTIONS));
        assertThat(begun.digests()).isNull();
        assertThat(awaited(scans.advance(Runnable::run, () -> store.digests(WholeSections.ALL))))
                .isNull();
        long[] expected = store.digests(WholeSections.ALL);

        Future<BucketDigests> first = scans.next(SECTIONS);
        BucketDigests finished = awaited(scans.next(new BucketDigests.Request(null, begun.scan() + 1)));

        assertThat(first.succeeded()).isTrue();
        assertThat(finished.records()).isEqualTo(KEYS);
        assertThat(finished.digests()).isEqualTo(expected);
    }

    @Test
    void scans_are_limited_and_abandoned_ones_make_room() {
        long first = awaited(scans.next(SECTIONS)).scan();
        IntStream.range(1, DigestScans.MAX_SCANS).forEach(i -> awaited(scans.next(SECTIONS)));
        assertThatThrownBy(() -> scans.next(SECTIONS)).hasMessageContaining("try again later");

        time.advance(DigestScans.IDLE_MILLIS);

        assertThat(awaited(scans.next(SECTIONS)).records()).isPositive();
        assertThatThrownBy(() -> scans.next(new BucketDigests.Request(null, first)))
                .hasMessageContaining("start a new scan");
    }
}
