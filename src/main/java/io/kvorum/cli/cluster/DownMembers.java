package io.kvorum.cli.cluster;

/**
 * How {@code --wait} treats the members that the cluster reports as down.
 *
 * @param areNeeded whether the change is incomplete until they have received keys
 * @param newcomer a node that may not have been started yet, and is therefore awaited anyway; null if there is none
 */
public record DownMembers(boolean areNeeded, String newcomer) {
    /** After an immediate removal, a member that is down may be the successor of the removed node. */
    public static final DownMembers NEEDED = new DownMembers(true, null);

    /** After a move, the other replicas have everything. A joining node that is removed leaves no keys to anyone. */
    static final DownMembers SKIPPED = new DownMembers(false, null);

    /** A join gives keys to the new node alone. */
    static DownMembers afterJoinOf(String id) {
        return new DownMembers(false, id);
    }
}
