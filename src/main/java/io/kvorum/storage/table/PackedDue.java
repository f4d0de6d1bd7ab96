package io.kvorum.storage.table;

import io.kvorum.version.Attributes;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Needed;

/**
 * An implementation of {@link Expired#dueMillis} for packed records. It runs on every write and for every record of a
 * search, so it rarely unpacks a record.
 */
final class PackedDue {
    private PackedDue() {}

    static long millis(Expired kind, Packed record, Packer packer) {
        long facts = record.facts();
        boolean hasValue = Packed.hasValue(facts);
        return switch (kind) {
            case RECORDS -> Packed.ends(facts) ? neededUntil(record) : Expiry.NEVER_MILLIS;
            case PLAIN_VALUES, RESERVED_VALUES ->
                hasValue && Packed.ends(facts)
                        ? firstExpiry(record, kind == Expired.RESERVED_VALUES)
                        : Expiry.NEVER_MILLIS;
            case RESERVED_KEYS ->
                hasValue || !record.hasKeyAttributes()
                        ? Expiry.NEVER_MILLIS
                        : kind.dueMillis(packer.unpack(record).versioned());
            case RECEIPTS ->
                mayHaveReceiptsToStrip(record)
                        ? kind.dueMillis(packer.unpack(record).versioned())
                        : Expiry.NEVER_MILLIS;
            case TOMBSTONES ->
                hasValue ? Expiry.NEVER_MILLIS : Packer.timestamp(record).millis();
        };
    }

    private static long neededUntil(Packed record) {
        PackedReader in = atSiblings(record);
        long until = 0;
        for (long siblings = in.number(); siblings > 0; siblings--) {
            HybridTimestamp written = timestamp(in);
            int attributes = in.skipValue();
            long expires = Attributes.expiresMillis(record.bytes(), in.at() - attributes, in.at());
            until = Math.max(until, Needed.until(expires, written));
        }
        return Math.max(until, Needed.untilOf(in.attributes(in.skipKeyAttributes())));
    }

    private static long firstExpiry(Packed record, boolean ofReservedKey) {
        PackedReader in = atSiblings(record);
        long first = Expiry.NEVER_MILLIS;
        for (long siblings = in.number(); siblings > 0; siblings--) {
            timestamp(in);
            int kind = (int) in.number();
            int attributes = in.skipValue(kind);
            if ((kind & ~Packed.ATTRIBUTED) != Packed.TOMBSTONE) {
                first = Math.min(first, Attributes.expiresMillis(record.bytes(), in.at() - attributes, in.at()));
            }
        }
        int attributes = in.skipKeyAttributes();
        return Attributes.hasPromise(record.bytes(), in.at() - attributes, in.at()) == ofReservedKey
                ? first
                : Expiry.NEVER_MILLIS;
    }

    private static boolean mayHaveReceiptsToStrip(Packed record) {
        PackedReader in = atSiblings(record);
        if (in.number() == 0) {
            return false;
        }
        timestamp(in);
        int attributes = in.skipValue();
        return Attributes.mayHaveReceiptsToStrip(record.bytes(), in.at() - attributes, in.at());
    }

    private static PackedReader atSiblings(Packed record) {
        PackedReader in = record.content();
        in.skip();
        in.number();
        for (long numbers = 2 * in.number(); numbers > 0; numbers--) {
            in.number();
        }
        return in;
    }

    /** Skips a sibling's dot and reads its timestamp. */
    private static HybridTimestamp timestamp(PackedReader in) {
        in.number();
        in.number();
        return new HybridTimestamp(in.number());
    }
}
