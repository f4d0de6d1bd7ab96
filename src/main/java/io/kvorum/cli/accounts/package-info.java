/** The {@code token} commands, which edit the accounts file. Start at {@code TokenCommand}. */
package io.kvorum.cli.accounts;
