package io.kvorum.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.kvorum.testing.VirtualTime;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys lie at even distances on the ring here, so that millions of them need no store. */
class DifferingBucketsTest {
    private final VirtualTime time = new VirtualTime();
    private final Map<String, Buckets> scans = new HashMap<>();
    private long distance;
    private long[] missed;
    private KeyRanges sections;
    private int begun;
    private int cuts;

    private void miss(int writes, int keys) {
        distance = KeyHash.POSITIONS / keys;
        missed = new Random(1).longs(writes, 0, keys).map(key -> key * distance).toArray();
        BitSet differing = new BitSet();
        Arrays.stream(missed).forEach(position -> differing.set(Sections.at(position)));
        sections = Sections.ranges(differing);
    }

    private long keysIn(long start, long end) {
        return Math.floorDiv(end - 1, distance) - Math.floorDiv(start - 1, distance);
    }

    private long keysIn(KeyRanges ranges) {
        return IntStream.range(0, ranges.count())
                .mapToLong(i -> keysIn(ranges.start(i), ranges.end(i)))
                .sum();
    }

    private Future<BucketDigests> answer(String node, BucketDigests.Request request) {
        if (request.buckets() != null) {
            assertThat(request.buckets().ranges().count()).isLessThanOrEqualTo(BucketDigests.Request.MAX_RANGES);
            begun += node.equals("self") ? 1 : 0;
            scans.put(node, request.buckets());
            return Future.succeededFuture(new BucketDigests(1, 0, null));
        }
        if (cuts-- > 0) {
            return Future.failedFuture("connection reset");
        }
        Buckets buckets = scans.get(node);
        long[] digests = new long[buckets.count()];
        buckets.forEach((bucket, start, end) -> digests[bucket] = keysIn(start, end));
        if (node.equals("other")) {
            Arrays.stream(missed)
                    .filter(buckets.ranges()::contains)
                    .forEach(position -> digests[buckets.at(position)]--);
        }
        return Future.succeededFuture(new BucketDigests(1, keysIn(buckets.ranges()), digests));
    }

    private Future<KeyRanges> narrowed(BucketDigests.Source nodes) {
        Differences.Ports ports = new Differences.Ports("self", null, nodes, time.scheduler(), 0);
        Future<KeyRanges> found = rest(new DifferingBuckets(ports, "other", Differences.Side.OWN, sections));
        time.advance(60_000);
        return found;
    }

    private Future<KeyRanges> rest(DifferingBuckets search) {
        if (!search.hasNext()) {
            return Future.succeededFuture(KeyRanges.NONE);
        }
        long position = search.position();
        return search.next().compose(part -> {
            assertThat(part.count()).isLessThanOrEqualTo(Buckets.MAX_COUNT);
            assertThat(part.isEmpty() || part.start(0) >= position).isTrue();
            return rest(search).map(part::plus);
        });
    }

    @ParameterizedTest
    @CsvSource({"1000, 5000000, 2, 2", "10000, 50000000, 2, 3", "30000, 50000000, 2, 6", "400000, 50000000, 2, 60"})
    void few_scans_leave_few_records_for_each_missed_write(int writes, int keys, long maxPerWrite, int maxScans) {
        miss(writes, keys);

        KeyRanges found = narrowed(this::answer).result();

        assertThat(Arrays.stream(missed).filter(found::contains).count()).isEqualTo(writes);
        assertThat(keysIn(found)).isLessThanOrEqualTo(maxPerWrite * writes);
        assertThat(begun).isLessThanOrEqualTo(maxScans);
    }

    @Test
    void scans_outlast_a_few_cut_calls_but_not_a_node_that_stays_silent() {
        miss(10, 1_000_000);
        cuts = 4;
        assertThat(keysIn(narrowed(this::answer).result())).isEqualTo(10);
        assertThat(begun).isOne();

        cuts = Integer.MAX_VALUE;
        assertThat(narrowed(this::answer).failed()).isTrue();
        assertThat(time.timers()).isZero();
    }

    @Test
    void whole_sections_are_left_with_a_released_node() {
        miss(10, 1_000_000);
        KvorumException refusal = new KvorumException(FailureCode.NO_SUCH_ROUTE, "no such route");

        assertThat(narrowed((node, request) -> Future.failedFuture(refusal)).result())
                .isEqualTo(sections);
    }
}
