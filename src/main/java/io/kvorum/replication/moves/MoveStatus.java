package io.kvorum.replication.moves;

import java.util.List;

/**
 * What a layout change is waiting for, as one node sees it.
 *
 * @param detail describes what is awaited, and what would help
 * @param waitsFor the awaited nodes, sorted
 * @param lackingNodes how many more nodes must be started before the move can begin
 */
public record MoveStatus(String detail, List<String> waitsFor, int lackingNodes) {

    /** Creates the status of a change that has enough nodes. */
    public MoveStatus(String detail, List<String> waitsFor) {
        this(detail, waitsFor, 0);
    }
}
