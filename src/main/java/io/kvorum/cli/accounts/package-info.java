/** The {@code token} commands, which edit the accounts file. */
package io.kvorum.cli.accounts;
