/**
 * The command line, built on picocli. Start at {@code Main}. A command parses its arguments, calls the client or
 * launches the server, and prints the result. Streams and the environment are injected through {@code Console}, so
 * tests can run commands in-process.
 *
 * <p>Exit statuses are those of {@code FailureCode.Exit}. A failure is one line on stderr, never a stack trace.
 *
 * <p>Package rule: makes no decisions about keys or clusters; owns the Vert.x instance that the client or server uses.
 */
package io.kvorum.cli;
