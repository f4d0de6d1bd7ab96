/**
 * The HTTP transport to the other nodes. Start at {@code Peers}. Requests for the same peer are batched, a dead peer
 * costs only one timeout, and every failure says whether the call may have been applied.
 *
 * <p>Package rule: knows HTTP, and nothing of this node's own storage; decides nothing about quorums. Runs on the
 * coordinator's event loop, except for the links that each front loop has of its own ({@code FrontLinks}).
 *
 * @see <a href="../../../../../docs/internals/wire-protocol.md">src/docs/internals/wire-protocol.md</a>
 */
package io.kvorum.peer;
