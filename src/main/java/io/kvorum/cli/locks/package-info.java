/** The {@code lock} command, which supervises a program and its children while it holds a lock. */
package io.kvorum.cli.locks;
