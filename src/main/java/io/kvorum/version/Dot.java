package io.kvorum.version;

import java.util.Objects;

/**
 * The birth mark of one write: the actor that minted it and that actor's counter. No two writes ever share a dot.
 *
 * @param actor a node's identity for one life of its data, {@code nodeId@suffix}
 * @param counter at least 1; an actor never uses one twice, whatever the key
 */
public record Dot(String actor, long counter) implements Comparable<Dot> {
    /** Never names a stored value, because no actor has this name. */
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
