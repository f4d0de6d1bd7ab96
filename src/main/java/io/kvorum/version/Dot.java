package io.kvorum.version;

import java.util.Objects;

/**
 * The unique id of one write: the actor that created the write, and that actor's counter at the time. No two writes
 * ever share a dot.
 *
 * @param actor the name under which a node numbers its writes, {@code nodeId@suffix}. A node takes a new actor whenever
 *     it may have forgotten a counter that it used
 * @param counter at least 1; an actor never uses a counter twice, even for different keys
 */
public record Dot(String actor, long counter) implements Comparable<Dot> {
    /** A dot that matches no stored value, because no actor has this name. */
    public static final Dot NONE = new Dot("none", 1);

    public Dot {
        Objects.requireNonNull(actor, "actor");
        if (actor.isEmpty()) {
            throw new IllegalArgumentException("a write ID has an empty node name");
        }
        if (counter < 1) {
            throw new IllegalArgumentException("write ID " + actor + ":" + counter + " has a counter below 1");
        }
    }

    @Override
    public int compareTo(Dot other) {
        int byActor = actor.compareTo(other.actor);
        return byActor != 0 ? byActor : Long.compare(counter, other.counter);
    }

    @Override
    public String toString() {
        return actor + ":" + counter;
    }
}
