/**
 * The {@code lock} command, which supervises a program and its children while it holds a lock. Start at
 * {@code LockCommand}.
 *
 * @see <a href="../../../../../../docs/reference/cli.md#locks">src/docs/reference/cli.md</a>
 */
package io.kvorum.cli.locks;
