/** The {@code watch} command, which prints changes or runs a program for each. */
package io.kvorum.cli.watch;
