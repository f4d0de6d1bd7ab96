/**
 * Serves watches and long polls of keys and prefixes. Start at {@code Watches}.
 *
 * <p>Package rule: uses no subsystem.
 *
 * @see <a href="../../../../../../docs/internals/watches.md">Design of watches</a>
 */
package io.kvorum.replication.watch;
