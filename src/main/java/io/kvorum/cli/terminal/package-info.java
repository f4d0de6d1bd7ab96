/**
 * The streams of the process, and how tables, numbers, keys and progress are printed to them. Start at
 * {@code Console}.
 */
package io.kvorum.cli.terminal;
