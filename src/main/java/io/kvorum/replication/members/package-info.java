/**
 * Gossips the member list, and monitors the members' incarnations, clocks and levels. Start at {@code Members}.
 *
 * <p>Package rule: of the other subsystems, may use only {@code transfer}.
 *
 * @see <a href="../../../../../../docs/internals/membership.md">Membership</a>
 * @see <a href="../../../../../../docs/internals/quarantine.md">Lost data and quarantine</a>
 */
package io.kvorum.replication.members;
