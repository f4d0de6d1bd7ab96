package io.kvorum.replication.trust;

import io.kvorum.cluster.Topology;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether this node may keep its storage's actor after a start. That takes the word of every member, because
 * any one of them may hold a dot that an old copy of the files lacks.
 */
public final class ActorCheck {
    private final String self;

    /** Members that have reported what they knew of this node before this start, and knew nothing that it has lost. */
    private final Set<String> reported = new HashSet<>();

    /** Members that know of this start. */
    private final Set<String> informed = new HashSet<>();

    private boolean settled;

    public ActorCheck(String self) {
        this.self = self;
    }

    public void hear(String node, Remembered remembered) {
        if (settled) {
            return;
        }
        if (remembered == Remembered.EARLIER_START || remembered == Remembered.NOTHING) {
            reported.add(node);
        } else if (remembered == Remembered.CURRENT) {
            informed.add(node);
        }
    }

    /** Settles the actor if all these members have spoken for it. Members that join later do not unsettle it. */
    public void review(Topology topology) {
        if (!settled) {
            settled = topology.memberIds().stream()
                    .allMatch(id -> id.equals(self) || (reported.contains(id) && informed.contains(id)));
        }
    }

    /** Notes that storage will take a new actor before it mints again. */
    public void renewed() {
        settled = true;
    }

    /** Whether the actor has lost no dot, or is new since this start. Until then, a write must renew the actor. */
    public boolean isSettled() {
        return settled;
    }
}
