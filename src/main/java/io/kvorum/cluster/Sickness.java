package io.kvorum.cluster;

import java.util.Locale;

/** Why a running node serves badly or not at all. */
public enum Sickness {
    ISOLATED("cannot reach a majority of the members. Check that the other members are running and reachable"),
    DISK_HUNG("cannot complete writes because its disk is not responding. Check the device"),
    DISK_FULL("is rejecting writes because its disk is full. Free up disk space or delete keys"),
    MEMORY_FULL("is rejecting writes because its memory is full. Give it more memory or delete keys"),
    DISK_SLOW("has a very slow disk. Check the device, and look for other processes that are using it"),
    DIRECTORY_REPLACED(
            "is rejecting writes because its data directory was replaced, moved or deleted. Its log says what to do");

    /**
     * The header on every response while clients should prefer another node. Its value can also be {@code starting} or
     * {@code stopping}.
     */
    public static final String HEADER = "X-Kvorum-Sick";

    private final String wireName = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final String description;

    Sickness(String description) {
        this.description = description;
    }

    /** The name in headers, JSON and metrics, such as {@code disk-hung}. */
    public String wireName() {
        return wireName;
    }

    /** The sickness with this wire name. Returns null for null, and for a name that this version does not know. */
    public static Sickness named(String wireName) {
        for (Sickness sickness : values()) {
            if (sickness.wireName.equals(wireName)) {
                return sickness;
            }
        }
        return null;
    }

    /** Like {@link #describe(String)}, but for a response from the sick node itself. */
    public String describe() {
        return "The node " + description + ".";
    }

    /** Tells an operator what is wrong with this node, and what to do. */
    public String describe(String node) {
        return "Node " + node + " " + description + ".";
    }

    /** Whether the node, as a replica, cannot acknowledge new values. */
    public boolean blocksWrites() {
        return this == DISK_HUNG || this == DISK_FULL || this == MEMORY_FULL || this == DIRECTORY_REPLACED;
    }
}
