package io.kvorum.replication.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.replication.Scope;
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
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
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
    private int reports;
    private double estimated;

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
        return narrowed(nodes, Differences.Side.OWN);
    }

    private Future<KeyRanges> narrowed(BucketDigests.Source nodes, Differences.Side side) {
        Scope scope = new Scope(time.scheduler());
        Differences.Ports ports = new Differences.Ports("self", null, nodes, 0).reportingPolls(scope, () -> reports++);
        Future<KeyRanges> found = rest(new DifferingBuckets(scope, ports, "other", side, sections));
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
            assertThat(search.position()).isGreaterThanOrEqualTo(position);
            estimated += search.foundRecords();
            return rest(search).map(part::plus);
        });
    }

    @ParameterizedTest
    @CsvSource({"1000, 5000000, 2, 2", "10000, 50000000, 2, 3", "30000, 50000000, 2, 6", "400000, 50000000, 2, 60"})
    @Tag("medium")
    void few_scans_leave_few_records_for_each_missed_write(int writes, int keys, long maxPerWrite, int maxScans) {
        miss(writes, keys);

        KeyRanges found = narrowed(this::answer).result();

        assertThat(Arrays.stream(missed).filter(found::contains).count()).isEqualTo(writes);
        assertThat(keysIn(found)).isLessThanOrEqualTo(maxPerWrite * writes);
        assertThat(begun).isLessThanOrEqualTo(maxScans);
        assertThat(estimated).isBetween(keysIn(found) / 2.0, keysIn(found) * 2.0);
    }

    @Test
    void scans_outlast_a_few_cut_calls_but_not_a_node_that_stays_silent() {
        miss(10, 1_000_000);
        cuts = 4;
        assertThat(keysIn(narrowed(this::answer).result())).isEqualTo(10);
        assertThat(begun).isOne();

        cuts = Integer.MAX_VALUE;
        assertThat(narrowed(this::answer).failed()).isTrue();
        assertThat(time.pendingTimers()).isZero();
    }

    /** As after an interrupted cleanup, this node has one in 16 of the other node's records, and one of its own. */
    @Test
    void records_that_only_the_other_node_has_do_not_make_those_of_a_subset_differ() {
        sections = KeyRanges.parse("0-" + (1 << 20));
        long onlyOwn = 1_000;
        BucketDigests.Source nodes = (node, request) -> {
            boolean isOwn = node.equals("self");
            Buckets buckets = request.buckets();
            long[] held = LongStream.concat(
                            LongStream.iterate(0, at -> at < 1 << 20, at -> at + (isOwn ? 1_024 : 64)),
                            isOwn ? LongStream.of(onlyOwn) : LongStream.empty())
                    .filter(buckets.ranges()::contains)
                    .toArray();
            long[] digests = new long[buckets.count()];
            Arrays.stream(held).forEach(at -> digests[buckets.at(at)] += at + 1);
            return Future.succeededFuture(new BucketDigests(1, held.length, digests));
        };

        KeyRanges found = narrowed(nodes, Differences.Side.OWN_SUBSET).result();

        distance = 1_024;
        assertThat(found.contains(onlyOwn)).isTrue();
        assertThat(keysIn(found)).isZero();
    }

    @Test
    void continued_scans_count_as_progress_but_scans_that_only_begin_do_not() {
        miss(10, 1_000_000);
        cuts = Integer.MAX_VALUE;
        narrowed(this::answer);
        assertThat(reports).isZero();

        narrowed((node, request) -> Future.succeededFuture(new BucketDigests(1, 0, null)));

        assertThat(reports).isGreaterThan(100);
    }
}
