/**
 * The {@code server} command, which runs a node as a process with its log, signals and exit status. Start at
 * {@code ServerCommand}.
 */
package io.kvorum.cli.server;
