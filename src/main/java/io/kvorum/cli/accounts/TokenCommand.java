package io.kvorum.cli.accounts;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.Format;
import io.kvorum.cli.terminal.TextTable;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.NamedFile;
import io.kvorum.runtime.SystemClock;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "token",
        description = "Create, list and revoke accounts in the accounts file.",
        exitCodeList = {
            "0:success",
            ExitStatusHelp.ACCOUNTS_FILE,
            ExitStatusHelp.USAGE,
            "3:the account does not exist",
            "4:the account already exists"
        },
        footer = {
            "%nExamples:",
            "  kvorum token create shop --read shop/ --write shop/ --expires 90d",
            "  kvorum token list",
            "  kvorum token revoke shop"
        })
public final class TokenCommand {
    @Command(
            name = "list",
            description = "List the accounts. Tokens are never shown.",
            exitCodeList = {
                "0:the accounts were printed",
                "1:the accounts file cannot be read, or is malformed",
                ExitStatusHelp.USAGE
            },
            footer = {"%nExamples:", "  kvorum token list", "  kvorum token list -o json | jq .accounts"})
    public static final class Listing implements Runnable {
        private final Console console;

        @Mixin
        private AccountsOption accounts;

        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                description = "Output format: text (default) or json.")
        private Format format = Format.TEXT;

        public Listing(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            Accounts all = AccountsOption.read(accounts.find(console));
            long now = new SystemClock().wallMillis();
            console.println(
                    format == Format.JSON
                            ? json(all, now).encodePrettily()
                            : table(all, now).toString());
        }

        private static JsonObject json(Accounts all, long now) {
            JsonArray listed = new JsonArray();
            for (Account account : all.all()) {
                listed.add(new JsonObject()
                        .put("name", account.name())
                        .put("state", state(account, now))
                        .put("commonName", account.commonName())
                        .put("jwtSubject", account.jwtSubject())
                        .put("expires", Objects.toString(account.expires(), null))
                        .put("rights", new JsonArray(account.rights().words()))
                        .put("changedBy", account.changedBy()));
            }
            return new JsonObject().put("digest", all.digest()).put("accounts", listed);
        }

        private static TextTable table(Accounts all, long now) {
            TextTable table = new TextTable("NAME", "STATE", "PROOF", "EXPIRES", "RIGHTS", "CHANGED-BY");
            for (Account account : all.all()) {
                table.row(
                        account.name(),
                        state(account, now),
                        proof(account),
                        account.expires(),
                        account.rights().words().stream().map(Listing::quoted).collect(Collectors.joining(",")),
                        account.changedBy() == null ? null : quoted(account.changedBy()));
            }
            return table;
        }

        private static String proof(Account account) {
            if (account.jwtSubject() != null) {
                return quoted("sub=" + account.jwtSubject());
            }
            return account.commonName() == null ? "token" : quoted("CN=" + account.commonName());
        }

        /** Quotes text that could otherwise be mistaken for another permission, column or row. */
        private static String quoted(String text) {
            return text.matches("[^\\s,\"]*") ? text : Json.encode(text);
        }

        private static String state(Account account, long now) {
            return account.revoked() ? "revoked" : account.hasExpired(now) ? "expired" : "active";
        }
    }

    @Command(
            name = "revoke",
            description = "Revoke an account. Revoking it again is not an error.",
            exitCodeList = {
                "0:the account is marked as revoked in the accounts file",
                ExitStatusHelp.ACCOUNTS_FILE,
                ExitStatusHelp.USAGE,
                "3:the account does not exist"
            },
            footer = {"%nExample:", "  kvorum token revoke shop"})
    public static final class Revoke implements Runnable {
        private final Console console;

        @Parameters(paramLabel = "NAME", description = "Name of the account to revoke (not its token).")
        private String name;

        @Mixin
        private AccountsOption accounts;

        public Revoke(Console console) {
            this.console = console;
        }

        @Override
        public void run() {
            NamedFile file = accounts.find(console);
            AccountsOption.change(file, console, all -> {
                Account account = all.named(name);
                if (account == null) {
                    throw new CliException(
                            Exit.NOT_FOUND,
                            "no_such_account",
                            "There is no account \"" + name + "\" in " + file.path()
                                    + ". Run \"kvorum token list\" to see the account names");
                }
                return account.revoked() ? account : account.revokedBy(AccountsOption.user(console));
            });
            console.println("revoked " + name);
            console.tell("Copy " + file.path()
                    + " to each node. The account remains valid on a node until that node has" + " the updated file.");
        }
    }
}
