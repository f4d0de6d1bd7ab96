/**
 * The {@code watch} command, which prints changes or runs a program for each.
 *
 * <p>If {@code --since} can no longer resume, all keys follow, with a warning that deletions may be missing. Output
 * modes other than JSON load the whole prefix first, so that they can report deletions after a long outage.
 *
 * <p>{@code --exec} skips keys that contain NUL. Its commands have no time limit, and status 126 or 127 ends the watch
 * with 127. On shutdown, the command and its descendants get SIGTERM, then SIGKILL after 10 seconds.
 */
package io.kvorum.cli.watch;
