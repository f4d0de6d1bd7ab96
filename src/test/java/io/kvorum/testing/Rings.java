package io.kvorum.testing;

import io.kvorum.quorum.QuorumSpec;
import io.kvorum.replication.Layout;
import io.kvorum.ring.Placement;
import io.kvorum.ring.Ring;
import io.kvorum.ring.RingMembers;
import java.util.Collection;
import java.util.List;

/** Builds rings and layouts from plain node ids. */
public final class Rings {
    /** The default quorums: N=3, W=2 and R=2. */
    public static final QuorumSpec DEFAULT_QUORUM = QuorumSpec.majoritiesOf(3);

    private Rings() {}

    /** Returns a placement with a replication factor of 3. */
    public static Placement placement(int vnodes) {
        return new Placement(3, vnodes);
    }

    public static Ring of(long epoch, Collection<String> ids, int vnodes) {
        return placement(vnodes).ring(epoch, new RingMembers(List.copyOf(ids)));
    }

    /** Returns a layout of the ring's members. The ring is rebuilt if its replication factor differs from the spec's N. */
    public static Layout layout(Ring ring, QuorumSpec spec) {
        Placement placement = new Placement(spec.n(), ring.placement().vnodes());
        return new Layout(
                placement.equals(ring.placement()) ? ring : placement.ring(ring.epoch(), ring.members()), spec);
    }

    public static RingMembers members(String... ids) {
        return new RingMembers(List.of(ids));
    }
}
