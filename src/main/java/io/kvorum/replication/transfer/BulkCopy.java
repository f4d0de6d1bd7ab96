package io.kvorum.replication.transfer;

import io.kvorum.cluster.CopyPositions.Position;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;

/**
 * The decisions for copying claimed ranges from one source in bulk, which is much cheaper per record than finding each
 * one by digests. They rest on estimates, since keys are spread evenly over the ring.
 */
final class BulkCopy {
    /** If this node already has a larger share of the records, copying all would send too many of them again. */
    private static final double MAX_PRESENT = 0.1;
    /** How far the share that is present may exceed a saved position, through writes and pages since it was saved. */
    private static final double MAX_AHEAD = 0.25;
    /** Below this share of a store, looking records up costs less than examining all of them. */
    private static final double SPARSE = 1.0 / 16;

    private static final int MAX_PIECES = 16;
    private static final int MIN_PIECE_RECORDS = 64;

    private static final int SAMPLE_RECORDS = 2_000;
    private static final int MIN_SAMPLE_SECTIONS = 16;

    private final Position claim;
    private final double recordsPerRing;
    private final boolean isSparse;
    private final boolean isResumable;
    private String lastKey = "";
    private double records;
    private boolean wasFinished;

    /** @param held all the ranges that the source holds, which include the claimed ones */
    BulkCopy(Position claim, TransferOffer offer, KeyRanges held) {
        this.claim = claim;
        this.recordsPerRing = Math.max(1, offer.records()) / held.share();
        this.isSparse = isSparse(claim.ranges(), held);
        this.isResumable = offer.inKeyOrder() && !isSparse;
    }

    /**
     * The largest share of the ring to copy at once. A copy that is not in key order cannot be resumed, so it goes in
     * pieces, of which an interruption costs one.
     */
    static double maxShare(TransferOffer offer, KeyRanges held) {
        long pieces = Math.max(1, Math.min(MAX_PIECES, offer.records() / MIN_PIECE_RECORDS));
        return offer.inKeyOrder() ? 1 : held.share() / pieces;
    }

    static boolean isSparse(KeyRanges ranges, KeyRanges held) {
        return held.isEmpty() || ranges.share() < SPARSE * held.share();
    }

    /** Evenly spread parts of the claimed ranges, in which this node counts its own records. */
    KeyRanges sample() {
        Buckets sections = Sections.within(claim.ranges());
        double wanted = Math.max(MIN_SAMPLE_SECTIONS, sections.count() * SAMPLE_RECORDS / expected());
        int step = (int) Math.max(1, sections.count() / wanted);
        KeyRanges.Builder sample = new KeyRanges.Builder();
        sections.forEach((section, start, end) -> {
            if (section % step == 0) {
                sample.add(start, end);
            }
        });
        return sample.build();
    }

    /**
     * Decides where to begin. A saved position counts only if it fits the records that are present, because they may
     * have been discarded or completed since.
     *
     * @param inSample the number of this node's records in the {@link #sample}
     * @return false if nothing is to be copied in bulk
     */
    boolean begin(long inSample) {
        double present = inSample / (recordsPerRing * sample().share());
        double saved = claim.percent() / 100.0;
        boolean fits = present >= saved / 2 && (claim.hasEnded() || present <= saved + MAX_AHEAD);
        if (fits && !claim.lastKey().isEmpty() && isResumable && !claim.hasEnded()) {
            lastKey = claim.lastKey();
            records = saved * expected();
            return true;
        }
        wasFinished = fits && claim.hasEnded();
        return present < MAX_PRESENT;
    }

    /** Whether an earlier copy of these ranges has ended, and its records are still present. */
    boolean wasFinished() {
        return wasFinished;
    }

    TransferScan scan() {
        return isSparse ? TransferScan.BY_INDEX : TransferScan.after(lastKey.isEmpty() ? null : lastKey);
    }

    boolean isResumable() {
        return isResumable;
    }

    /** Returns the position after a page. */
    Position after(TransferPage page) {
        records += page.records().size();
        if (!page.records().isEmpty()) {
            lastKey = page.records().get(page.records().size() - 1).key();
        }
        int percent = page.cursor() == null ? 100 : (int) Math.min(99, 100 * records / expected());
        return new Position(claim.ranges(), lastKey, percent);
    }

    private double expected() {
        return recordsPerRing * claim.ranges().share();
    }
}
