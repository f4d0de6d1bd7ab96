package io.kvorum.replication.digest;

import io.kvorum.replication.Scope;
import io.kvorum.ring.Buckets;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Sections;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Finds the sections in which this node holds records, from the digests that it keeps up to date. A search for
 * {@link Differences} that is limited to those spares the other node a scan of the rest.
 */
public final class OccupiedRanges {
    private OccupiedRanges() {}

    /**
     * Yields the occupied parts of these ranges. It can miss a section that has only promises without a write, because
     * their hashes may be equal and cancel out.
     */
    public static Future<KeyRanges> find(Scope scope, Differences.Ports ports, KeyRanges ranges) {
        return Future.future(found -> ask(scope, ports, Sections.within(ranges), found));
    }

    private static void ask(Scope scope, Differences.Ports ports, Buckets sections, Promise<KeyRanges> found) {
        scope.guard(ports.sections().digests(ports.self(), sections))
                .onComplete(
                        digests -> {
                            if (digests == null) {
                                scope.after(
                                        DifferingSections.COUNTING_MILLIS, () -> ask(scope, ports, sections, found));
                            } else {
                                found.complete(occupied(sections, digests));
                            }
                        },
                        found::fail);
    }

    private static KeyRanges occupied(Buckets sections, long[] digests) {
        KeyRanges.Builder ranges = new KeyRanges.Builder();
        sections.forEach((section, start, end) -> {
            if (digests[section] != 0) {
                ranges.add(start, end);
            }
        });
        return ranges.build();
    }
}
