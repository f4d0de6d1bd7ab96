/** Code shared by commands: options, connections, files and error reporting. Start at {@code ClientCommand}. */
package io.kvorum.cli.command;
