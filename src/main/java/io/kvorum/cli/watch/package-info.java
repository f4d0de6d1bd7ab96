/**
 * The {@code watch} command, which prints changes or runs a program for each. Start at {@code WatchCommand}.
 *
 * @see <a href="../../../../../../docs/reference/cli.md#watch">src/docs/reference/cli.md</a>
 */
package io.kvorum.cli.watch;
