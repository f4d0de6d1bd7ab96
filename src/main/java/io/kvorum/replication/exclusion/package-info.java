/**
 * Lets the members purge without one that is away, and lets that member return. Start at {@code ExclusionMonitor}, and at
 * {@code ExclusionCheck} for the return. The numbers are in {@code cluster.Exclusions}, because every call states them.
 *
 * <p>Package rule: of the other subsystems, may use only {@code transfer}, {@code members} and {@code quarantine}.
 *
 * @see <a href="../../../../../../docs/internals/exclusion.md">Excluding a member</a>
 */
package io.kvorum.replication.exclusion;
