/**
 * The {@code lock} command, which supervises a program and its children while it holds a lock.
 *
 * <p>SIGTERM, SIGINT and SIGHUP reach the command and its descendants once, followed by SIGKILL after
 * {@code --kill-after}. A script's background jobs ignore SIGINT, so they get SIGTERM instead. SIGUSR1 and similar
 * signals go to the command alone. Java cannot forward SIGQUIT, and real-time signals kill only {@code lock}, leaving
 * the command running.
 *
 * <p>{@code lock} also waits for background processes, unless they were started with {@code setsid} or {@code nohup}.
 * On Linux it tracks them through {@code _KVORUM_LOCK_JOB}. Elsewhere, or under {@code sudo} or {@code env -i}, it can
 * miss one whose parent exits within a second.
 */
package io.kvorum.cli.locks;
