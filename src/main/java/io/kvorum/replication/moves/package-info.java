/**
 * Changes N, W, R, the zones and the members while the cluster keeps serving requests. Start at {@code MovePlanner},
 * which decides on the next step; {@code Moves} takes it.
 *
 * <p>Package rule: of the other subsystems, may use only {@code transfer}, {@code members}, {@code paxos} and the bulk
 * removal in {@code purge}.
 *
 * @see <a href="../../../../../../docs/internals/moves.md">Moves</a>
 */
package io.kvorum.replication.moves;
