package io.kvorum.replication.moves;

import java.util.List;

/**
 * What a layout change is waiting for, as one node sees it.
 *
 * @param detail describes what is awaited, and what would help
 * @param waitsFor the awaited nodes, sorted
 * @param lackingNodes how many more nodes must be started before the move can begin
 * @param absent the members that the running move goes on without
 */
public record MoveStatus(String detail, List<String> waitsFor, int lackingNodes, List<String> absent) {

    /** Creates the status of a change that involves all members. */
    public MoveStatus(String detail, List<String> waitsFor, int lackingNodes) {
        this(detail, waitsFor, lackingNodes, List.of());
    }

    /** Creates the status of a change that has enough nodes. */
    public MoveStatus(String detail, List<String> waitsFor) {
        this(detail, waitsFor, 0);
    }
}
