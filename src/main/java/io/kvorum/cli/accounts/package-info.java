/**
 * The {@code token} commands, which edit the accounts file.
 *
 * <p>Concurrent commands wait up to 15 seconds for {@code FILE.lock}, and then report it, since a killed command can
 * leave it behind.
 */
package io.kvorum.cli.accounts;
