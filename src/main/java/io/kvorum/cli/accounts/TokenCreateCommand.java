package io.kvorum.cli.accounts;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.Rights;
import io.kvorum.access.Tokens;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.terminal.Console;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.failure.KvorumException;
import io.kvorum.runtime.NamedFile;
import io.kvorum.runtime.SecureEntropy;
import io.kvorum.runtime.SystemClock;
import io.kvorum.version.ExpiryText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "create",
        description = "Make an account and print its token, once. The file holds only the token's hash.",
        exitCodeList = {
            "0:the account is in the file",
            ExitStatusHelp.ACCOUNTS_FILE,
            ExitStatusHelp.USAGE,
            "4:an account with this name or JWT subject exists"
        },
        footer = {
            "%nExamples:",
            "  kvorum token create shop --read shop/ --write shop/ --expires 90d",
            "  kvorum token create admin --all --file /etc/kvorum/accounts.json",
            "  kvorum token create backup --read \"\"",
            "  kvorum token create prometheus --monitor --common-name prometheus",
            "  kvorum token create cart --read cart/ \\",
            "    --jwt-subject system:serviceaccount:shop:cart"
        })
public final class TokenCreateCommand implements Runnable {
    private final Console console;

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "NAME", description = "The account's name, as logs will show it.")
    private String name;

    @Option(
            names = "--read",
            paramLabel = "PREFIX",
            description = "May read and list the keys that begin so; \"\" is all keys. Repeatable.")
    private List<String> read = List.of();

    @Option(
            names = "--write",
            paramLabel = "PREFIX",
            description = "May write and delete the keys that begin so; \"\" is all keys. Repeatable.")
    private List<String> write = List.of();

    @Option(names = "--monitor", description = "May see health, members and metrics.")
    private boolean monitor;

    @Option(names = "--admin", description = "May change the members; includes --monitor, but no keys.")
    private boolean admin;

    @Option(names = "--all", description = "May do everything.")
    private boolean all;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "When it ends: 1h30m, 90d, 2030-12-24 or 2030-12-24T20:15:00Z (default never).")
    private String expires = "never";

    @Option(
            names = "--common-name",
            paramLabel = "CN",
            description = "No token: the account is whoever has a client certificate with this common name.")
    private String commonName;

    @Option(
            names = "--jwt-subject",
            paramLabel = "SUB",
            description =
                    "No token: the account is whoever has a JWT of the nodes' identity provider with this claim sub.")
    private String jwtSubject;

    @Mixin
    private AccountsOption accounts;

    public TokenCreateCommand(Console console) {
        this.console = console;
    }

    @Override
    public void run() {
        long now = new SystemClock().wallMillis();
        String token = commonName == null && jwtSubject == null ? Tokens.create(new SecureEntropy()) : null;
        Account account = account(token, now);
        NamedFile file = accounts.find(console);
        boolean isFirst = Files.notExists(file.path());
        AccountsOption.change(file, console, before -> {
            Account old = before.named(name);
            if (old != null && !old.revoked() && !old.hasExpired(now)) {
                throw new CliException(
                        Exit.CONFLICT,
                        "account_exists",
                        "The account " + name + " exists in " + file.path()
                                + "; choose another name, or end it first: kvorum token revoke " + name);
            }
            requireFreeSubject(before, account);
            return account;
        });
        if (token != null) {
            console.println(token);
        }
        explain(account, file.path(), isFirst);
    }

    /** An account that has ended keeps its subject, whose JWTs would otherwise get the rights that they claim. */
    private void requireFreeSubject(Accounts before, Account account) {
        Account other = jwtSubject == null ? null : before.ofJwtSubject(jwtSubject);
        if (other != null && !other.name().equals(name) && !other.name().equals(account.retiredName())) {
            throw new CliException(
                    Exit.CONFLICT,
                    "account_exists",
                    "The account " + other.name()
                            + " has this subject; to change its rights, revoke it and create it again under that name");
        }
    }

    private Account account(String token, long now) {
        if (commonName != null && jwtSubject != null) {
            throw usage("An account has either a --common-name or a --jwt-subject; create one for each");
        }
        if (jwtSubject != null && (jwtSubject.isBlank() || jwtSubject.endsWith("*"))) {
            throw usage(
                    "--jwt-subject takes one whole claim sub, like system:serviceaccount:shop:cart, and no pattern");
        }
        if (commonName != null && (commonName.isBlank() || commonName.matches("(?i)/?CN *=.*"))) {
            throw usage("--common-name takes the name alone: shop for the subject CN=shop");
        }
        try {
            return new Account(
                    name,
                    token == null ? null : Tokens.sha256(token),
                    commonName,
                    jwtSubject,
                    rights(),
                    end(now),
                    false,
                    AccountsOption.user(console));
        } catch (IllegalArgumentException e) {
            throw usage("No account was made: " + e.getMessage());
        }
    }

    private Rights rights() {
        Stream.concat(read.stream(), write.stream())
                .filter(prefix -> prefix.endsWith("*"))
                .findFirst()
                .ifPresent(pattern -> {
                    throw usage("A right takes the beginning of keys, not a pattern: write \""
                            + pattern.replaceFirst("\\*+$", "") + "\" for \"" + pattern + "\"");
                });
        Rights named = new Rights(read, write, monitor, admin);
        if (all && !(read.isEmpty() && write.isEmpty())) {
            throw usage("--all is for all keys, whatever --read and --write say; give either it or them");
        }
        if (!all && named.equals(Rights.NONE)) {
            throw usage(
                    "The account would have no rights; give --read PREFIX, --write PREFIX, --monitor, --admin or --all");
        }
        return all ? Rights.ALL : named;
    }

    /** Null for never. */
    private Instant end(long now) {
        String text = expires.strip();
        if (text.matches("(?i)never|none")) {
            return null;
        }
        Instant end;
        try {
            // A bare number is refused: days would be meant, and elsewhere it is seconds.
            end = text.matches("(?i).*[smhdw]")
                    ? Instant.ofEpochMilli(
                                    now + ExpiryText.ttl("--expires", text).millis())
                            .truncatedTo(ChronoUnit.SECONDS)
                    : text.contains(":")
                            ? Instant.parse(text)
                            : LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
        } catch (KvorumException | DateTimeException e) {
            throw usage(
                    "--expires takes a time from 1s to 36500d, a day like 2030-12-24, a moment like 2030-12-24T20:15:00Z, or never, found \""
                            + expires + "\"");
        }
        if (!end.isAfter(Instant.ofEpochMilli(now))) {
            throw usage("--expires must be in the future, found " + end);
        }
        return end;
    }

    private void explain(Account account, Path file, boolean isFirst) {
        console.tell("Created " + name
                + (account.expires() == null
                        ? ", which never expires. "
                        : ", which expires at " + account.expires() + ". ")
                + howToLogIn());
        if (read.contains("")) {
            console.tell("Every key begins with the empty prefix: " + name + " may read ALL keys.");
        }
        if (write.contains("")) {
            console.tell("Every key begins with the empty prefix: " + name + " may write and delete ALL keys.");
        }
        console.tell("Copy " + file + " to each node"
                + (isFirst
                        ? ", let the node's user read it, and start the node with --set access.accountsFile="
                                + file.toAbsolutePath()
                        : ". A node whose access.accountsFile names it needs no restart."));
    }

    private String howToLogIn() {
        if (jwtSubject != null) {
            return "It has no token; clients send their JWT by --token-file. All nodes need jwt.keysFile, and version 0.3.0 or"
                    + " later: older ones refuse this whole file.";
        }
        return commonName == null
                ? "The token is shown only now; clients take it by KVORUM_TOKEN or --token-file."
                : "It has no token; clients show their certificate by --cert and --key.";
    }

    private ParameterException usage(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }
}
