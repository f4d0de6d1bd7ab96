package io.kvorum.testing;

import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import java.util.Collection;
import java.util.List;

/** Rings and their members from bare ids. */
public final class Rings {
    private Rings() {}

    /** With three replicas of a key. */
    public static Placement placement(int vnodes) {
        return new Placement(3, vnodes);
    }

    public static Ring of(long epoch, Collection<String> ids, int vnodes) {
        return placement(vnodes).ring(epoch, new RingMembers(List.copyOf(ids)));
    }

    public static RingMembers members(String... ids) {
        return new RingMembers(List.of(ids));
    }
}
