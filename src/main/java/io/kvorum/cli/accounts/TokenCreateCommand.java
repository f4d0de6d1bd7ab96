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
import io.kvorum.text.Sha256;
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
        description = "Create an account and print its token. The token is shown only once; the accounts file stores"
                + " only its hash.",
        exitCodeList = {
            "0:the account was added to the file",
            ExitStatusHelp.ACCOUNTS_FILE,
            ExitStatusHelp.USAGE,
            "4:an account with this name or JWT subject already exists"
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

    @Parameters(paramLabel = "NAME", description = "The account's name, as shown in logs.")
    private String name;

    @Option(
            names = "--read",
            paramLabel = "PREFIX",
            description = "Allow reading and listing keys with this prefix; \"\" means all keys. Repeatable.")
    private List<String> read = List.of();

    @Option(
            names = "--write",
            paramLabel = "PREFIX",
            description = "Allow writing and deleting keys with this prefix; \"\" means all keys. Repeatable.")
    private List<String> write = List.of();

    @Option(names = "--monitor", description = "Allow viewing node health, the member list and metrics.")
    private boolean monitor;

    @Option(
            names = "--admin",
            description = "Allow membership changes. Implies --monitor, but grants no access to keys.")
    private boolean admin;

    @Option(names = "--all", description = "Grant all permissions.")
    private boolean all;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "Expiry time of the account: a duration (90d), date (2030-12-24) or timestamp"
                    + " (2030-12-24T20:15:00Z). By default, the account never expires.")
    private String expires = "never";

    @Option(
            names = "--common-name",
            paramLabel = "CN",
            description = "Authenticate with a client certificate that has this common name, instead of a token.")
    private String commonName;

    @Option(
            names = "--jwt-subject",
            paramLabel = "SUB",
            description = "Authenticate with a JWT that has this \"sub\" claim, instead of a token. The JWT must come"
                    + " from the identity provider that the nodes trust.")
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
                        "Account \"" + name + "\" already exists in " + file.path()
                                + ". Choose another name, or first run \"kvorum token revoke " + name + "\"");
            }
            requireFreeSubject(before, account);
            requireFreeCommonName(before, account);
            return account;
        });
        if (token != null) {
            console.println(token);
        }
        explain(account, file.path(), isFirst);
    }

    private void requireFreeCommonName(Accounts before, Account account) {
        Account other = commonName == null ? null : before.ofCertificate(commonName);
        if (other != null && !other.name().equals(name) && !other.name().equals(account.retiredName())) {
            throw new IllegalArgumentException("Account \"" + other.name()
                    + "\" already uses this common name, so no account was created. Choose another common name");
        }
    }

    /** A revoked or expired account keeps its subject, whose JWTs would otherwise get the permissions that they claim. */
    private void requireFreeSubject(Accounts before, Account account) {
        Account other = jwtSubject == null ? null : before.ofJwtSubject(jwtSubject);
        if (other != null && !other.name().equals(name) && !other.name().equals(account.retiredName())) {
            throw new CliException(
                    Exit.CONFLICT,
                    "account_exists",
                    "Account \"" + other.name()
                            + "\" already uses this JWT subject. Choose another subject. To change the existing"
                            + " account instead, revoke \"" + other.name() + "\" and create it again");
        }
    }

    private Account account(String token, long now) {
        if (commonName != null && jwtSubject != null) {
            throw usage("Specify --common-name or --jwt-subject, not both. To use both methods, create two accounts");
        }
        if (jwtSubject != null && (jwtSubject.isBlank() || jwtSubject.endsWith("*"))) {
            throw usage("--jwt-subject must be an exact \"sub\" claim, such as system:serviceaccount:shop:cart,"
                    + " not a pattern");
        }
        if (commonName != null && (commonName.isBlank() || commonName.matches("(?i)/?CN *=.*"))) {
            throw usage("--common-name must be a plain name, such as \"shop\" rather than \"CN=shop\"");
        }
        try {
            return new Account(
                    name,
                    token == null ? null : Sha256.hex(token),
                    commonName,
                    jwtSubject,
                    rights(),
                    end(now),
                    false,
                    AccountsOption.user(console));
        } catch (IllegalArgumentException e) {
            throw usage("No account was created: " + e.getMessage());
        }
    }

    private Rights rights() {
        Stream.concat(read.stream(), write.stream())
                .filter(prefix -> prefix.endsWith("*"))
                .findFirst()
                .ifPresent(pattern -> {
                    throw usage("--read and --write take a key prefix, not a pattern: use \""
                            + pattern.replaceFirst("\\*+$", "") + "\" instead of \"" + pattern + "\"");
                });
        Rights named = new Rights(read, write, monitor, admin);
        if (all && !(read.isEmpty() && write.isEmpty())) {
            throw usage("--all already grants access to all keys, and cannot be combined with --read or --write");
        }
        if (!all && named.equals(Rights.NONE)) {
            throw usage("The account would have no permissions; specify --read PREFIX, --write PREFIX,"
                    + " --monitor, --admin or --all");
        }
        return all ? Rights.ALL : named;
    }

    /** The account's expiry time, or null if it never expires. */
    private Instant end(long now) {
        String text = expires.strip();
        if (text.matches("(?i)never|none")) {
            return null;
        }
        Instant end;
        try {
            // A bare number is rejected: the user probably means days, but elsewhere it means seconds.
            end = text.matches("(?i).*[smhdw]")
                    ? Instant.ofEpochMilli(
                                    now + ExpiryText.ttl("--expires", text).millis())
                            .truncatedTo(ChronoUnit.SECONDS)
                    : text.contains(":")
                            ? Instant.parse(text)
                            : LocalDate.parse(text).atStartOfDay().toInstant(ZoneOffset.UTC);
        } catch (KvorumException | DateTimeException e) {
            throw usage("--expires must be a duration between 1s and 36500d, a date like 2030-12-24, a timestamp"
                    + " like 2030-12-24T20:15:00Z, or \"never\", got \"" + expires + "\"");
        }
        if (!end.isAfter(Instant.ofEpochMilli(now))) {
            throw usage("--expires must be in the future, got " + end);
        }
        return end;
    }

    private void explain(Account account, Path file, boolean isFirst) {
        console.tell("Created account \"" + name + "\""
                + (account.expires() == null
                        ? ", which never expires. "
                        : ", which expires at " + account.expires() + ". ")
                + howToLogIn());
        if (read.contains("")) {
            console.tell("Account \"" + name + "\" can read ALL keys, because the --read prefix is empty.");
        }
        if (write.contains("")) {
            console.tell(
                    "Account \"" + name + "\" can write and delete ALL keys, because the --write prefix is empty.");
        }
        console.tell("Copy " + file + " to each node"
                + (isFirst
                        ? ", make it readable by the user that runs Kvorum, and start each node with --set"
                                + " access.accountsFile=" + file.toAbsolutePath()
                        : ". Nodes that already use this file as access.accountsFile reload it without a restart."));
    }

    private String howToLogIn() {
        if (jwtSubject != null) {
            return "Clients authenticate by passing a JWT with --token-file. Every node must have jwt.keysFile set.";
        }
        return commonName == null
                ? "The token is shown only once; clients pass it with KVORUM_TOKEN or --token-file."
                : "The account has no token; clients pass their certificate with --cert and --key.";
    }

    private ParameterException usage(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }
}
