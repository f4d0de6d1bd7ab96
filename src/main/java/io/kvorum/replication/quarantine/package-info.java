/**
 * Keeps purged values from coming back when a node starts on an earlier copy of its data. Start at {@code OldFiles}.
 *
 * <p>Package rule: of the other subsystems, may use only {@code transfer} and {@code members}.
 *
 * @see <a href="../../../../../../docs/internals/quarantine.md">Lost data and quarantine</a>
 */
package io.kvorum.replication.quarantine;
