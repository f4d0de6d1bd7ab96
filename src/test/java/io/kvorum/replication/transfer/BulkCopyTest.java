package io.kvorum.replication.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cluster.CopyPositions;
import io.kvorum.cluster.CopyPositions.Position;
import io.kvorum.ring.KeyHash;
import io.kvorum.ring.KeyRanges;
import io.kvorum.version.MalformedRecordException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkCopyTest {
    private static final long RECORDS = 100_000_000;
    private static final KeyRanges HALF = KeyRanges.ALL.before(KeyHash.POSITIONS / 2);

    private static BulkCopy copy(Position claim, boolean inKeyOrder) {
        return new BulkCopy(
                claim, new TransferOffer("a", TransferPage.State.WHOLE, RECORDS, inKeyOrder), KeyRanges.ALL);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0, true, the start",
        "0, 5, true, the start",
        "0, 30, true, digests",
        "60, 61, true, k",
        "5, 5, true, k",
        "60, 61, false, digests",
        "60, 0, true, the start",
        "60, 99, true, digests",
        "100, 100, true, digests",
        "100, 0, true, the start"
    })
    void position_counts_only_if_it_fits_the_records_that_are_present(
            int savedPercent, int presentPercent, boolean inKeyOrder, String from) {
        BulkCopy copy = copy(new Position(HALF, savedPercent == 0 ? "" : "k", savedPercent), inKeyOrder);

        boolean copies = copy.begin(Math.round(RECORDS * copy.sample().share() * presentPercent / 100));

        String key = copy.scan().afterKey();
        assertThat(!copies ? "digests" : key == null ? "the start" : key).isEqualTo(from);
    }

    @Test
    void sample_of_a_large_store_is_small_and_spread_over_the_ranges() {
        KeyRanges sample = copy(new Position(HALF, "", 0), true).sample();

        assertThat(sample.share() * RECORDS).isBetween(2_000.0, 200_000.0);
        assertThat(sample.minus(HALF).isEmpty()).isTrue();
        assertThat(sample.before(KeyHash.POSITIONS / 4).count()).isEqualTo(sample.count() / 2);
    }

    @Test
    void small_part_of_a_store_is_looked_up_instead_of_scanned_for() {
        BulkCopy copy = copy(new Position(KeyRanges.ALL.before(KeyHash.POSITIONS / 40), "", 0), true);

        assertThat(copy.scan()).isEqualTo(TransferScan.BY_INDEX);
        assertThat(copy.isResumable()).isFalse();
    }

    @Test
    void positions_replace_each_other_by_range_and_survive_their_file() throws MalformedRecordException {
        CopyPositions positions =
                CopyPositions.NONE.with(new Position(KeyRanges.ALL, "a", 10)).with(new Position(HALF, "\"ü\n😀", 20));

        assertThat(CopyPositionsFile.decode(CopyPositionsFile.encode(positions)).all())
                .isEqualTo(
                        List.of(new Position(KeyRanges.ALL.minus(HALF), "a", 10), new Position(HALF, "\"ü\n😀", 20)));
    }
}
