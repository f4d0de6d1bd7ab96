/**
 * How far a node trusts its own files after a start. Start at {@code FileTrust}, which has the states and their
 * transitions. {@code Duty} is the table of what a node may do in each state.
 *
 * <p>{@code MemberEvidence} weighs what the members remember of the node, under a {@code CheckPolicy}.
 * {@code ActorCheck} decides whether the node may keep its actor. {@code IncarnationMonitor} feeds both, and acts on
 * their decisions.
 *
 * <p>Package rule: pure logic, without futures, timers or ports.
 *
 * @see <a href="../../../../../../docs/internals/quarantine.md">Lost data and quarantine</a>
 */
package io.kvorum.replication.trust;
