package io.kvorum.cli.accounts;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.FileFailures;
import io.kvorum.cli.command.FileReplacement;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.terminal.Console;
import io.kvorum.config.ConfigException;
import io.kvorum.config.ConfigLoader;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.NamedFile;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The accounts file that a {@code token} command works on. */
final class AccountsOption {
    private static final String VARIABLE = "KVORUM_ACCESS_ACCOUNTS_FILE";
    private static final String DEFAULT = "accounts.json";
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Accounts file to use (env " + VARIABLE
                    + "). Defaults to access.accountsFile in the --conf file, or else " + DEFAULT + ".")
    private String file;

    @Option(
            names = "--conf",
            paramLabel = "FILE",
            description = "Configuration file that sets access.accountsFile (env KVORUM_CONF).")
    private String conf;

    NamedFile find(Console console) {
        String variable = console.env().getOrDefault(VARIABLE, "");
        String path = file != null ? TypedPath.asText(file) : variable.isEmpty() ? configured(console) : variable;
        return NamedFile.text("The accounts file", path);
    }

    private String configured(Console console) {
        String path = conf != null ? conf : console.env().getOrDefault("KVORUM_CONF", "");
        if (path.isEmpty()) {
            return DEFAULT;
        }
        try {
            return Objects.requireNonNullElse(
                    ConfigLoader.load(Optional.of(TypedPath.of(path)), console.env(), Map.of())
                            .access()
                            .accountsFile(),
                    DEFAULT);
        } catch (ConfigException e) {
            String problem = "The configuration file " + path + " does not exist. Check the path";
            if (!Files.notExists(TypedPath.of(path))) {
                e.errors().forEach(error -> console.tell(error.toString()));
                int count = e.errors().size();
                problem = "The configuration is invalid. Fix the " + (count == 1 ? "error" : "errors") + " above";
            }
            throw new CliException(Exit.USAGE, "usage", problem + ", or specify the accounts file with --file");
        }
    }

    /** Reads the accounts. An empty file is valid, because an operator may create it in advance to set its owner. */
    static Accounts read(NamedFile file) {
        if (Files.notExists(file.path())) {
            throw new IllegalArgumentException("The accounts file " + file.path()
                    + " does not exist. Run \"kvorum token create\" to create it, or specify another file with --file");
        }
        String text = file.read();
        try {
            return text.isBlank() ? Accounts.NONE : AccountsCodec.decode(text);
        } catch (IllegalArgumentException e) {
            throw file.unusable(e.getMessage());
        }
    }

    /** Adds or replaces one account. {@code choice} runs while the file is locked against other commands. */
    static void change(NamedFile file, Console console, Function<Accounts, Account> choice) {
        FileFailures.named("Updating", file.path().toString(), () -> {
            try (FileReplacement replacement = FileReplacement.locked(file.path(), PATIENCE)) {
                Accounts before = Files.notExists(file.path()) ? Accounts.NONE : read(file);
                Accounts after = before.withSuccessor(choice.apply(before));
                replacement.commit(AccountsCodec.encode(after));
            }
        });
        file.exposure().ifPresent(warning -> console.tell("warning: " + warning));
    }

    /** The user who runs the command, for the audit trail. */
    static String user(Console console) {
        String user = System.getProperty("user.name");
        String behind = console.env().getOrDefault("SUDO_USER", "");
        return behind.isBlank() || behind.equals(user) ? user : behind + " as " + user;
    }
}
