package io.kvorum.testing;

import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;

/** The buckets by which a test asks a store for one digest of each section. */
public final class WholeSections {
    public static final Buckets ALL = Sections.within(KeyRanges.ALL);

    private WholeSections() {}
}
