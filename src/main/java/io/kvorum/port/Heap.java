package io.kvorum.port;

/** The heap that a node shares with an application. */
public interface Heap {
    /** For a node whose records have a fixed share of the heap. */
    Heap UNWATCHED = grownBytes -> Pressure.LOW;

    enum Pressure {
        LOW,
        /** The heap looks nearly full, but that may be garbage or a brief spike. */
        SUSPECTED,
        /** The heap has stayed nearly full after garbage collection. */
        HIGH
    }

    /**
     * Returns the current pressure, without blocking. Unless it is low, the caller must keep asking.
     *
     * @param grownBytes by how much the caller's records have grown since its last call; negative if they have shrunk
     */
    Pressure pressure(long grownBytes);
}
