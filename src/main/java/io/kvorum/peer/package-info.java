/**
 * The HTTP transport to the other nodes. Records and keys that wait for the same peer are batched into one call, a peer
 * that is down costs only one timeout, and every failure says whether the call may have been applied.
 *
 * <p>Package rule: knows HTTP, and nothing of this node's own storage; decides nothing about quorums. Runs on the
 * coordinator's event loop, except for the links that each front loop has of its own ({@code FrontLinks}).
 */
package io.kvorum.peer;
