package io.kvorum.cli;

import io.kvorum.cli.accounts.TokenCommand;
import io.kvorum.cli.accounts.TokenCreateCommand;
import io.kvorum.cli.backup.BackupCommand;
import io.kvorum.cli.backup.BackupsCommand;
import io.kvorum.cli.backup.ExportCommand;
import io.kvorum.cli.backup.ImportCommand;
import io.kvorum.cli.backup.RestoreCommand;
import io.kvorum.cli.cluster.ClusterCommand;
import io.kvorum.cli.cluster.ExplainCommand;
import io.kvorum.cli.cluster.HealthCommand;
import io.kvorum.cli.cluster.SetCommand;
import io.kvorum.cli.cluster.StatusCommand;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.CredentialOptions;
import io.kvorum.cli.command.ExitStatusHelp;
import io.kvorum.cli.command.Failures;
import io.kvorum.cli.command.TypedPath;
import io.kvorum.cli.keys.AddCommand;
import io.kvorum.cli.keys.CountCommand;
import io.kvorum.cli.keys.DeleteCommand;
import io.kvorum.cli.keys.ExpireCommand;
import io.kvorum.cli.keys.GetCommand;
import io.kvorum.cli.keys.ListCommand;
import io.kvorum.cli.keys.PutCommand;
import io.kvorum.cli.keys.RateLimitCommand;
import io.kvorum.cli.keys.TakeCommand;
import io.kvorum.cli.keys.UsageCommand;
import io.kvorum.cli.locks.LockCommand;
import io.kvorum.cli.server.NodeLauncher;
import io.kvorum.cli.server.ServerCommand;
import io.kvorum.cli.server.ServerLauncher;
import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.StandardOutput;
import io.kvorum.cli.terminal.Terminal;
import io.kvorum.cli.watch.WatchCommand;
import io.kvorum.cli.windows.ConsoleOutput;
import io.kvorum.cli.windows.Kernel32;
import io.kvorum.failure.FailureCode.Exit;
import io.kvorum.runtime.CompilerDirectives;
import io.kvorum.runtime.JdkModules;
import io.kvorum.runtime.OperatingSystem;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.logging.LogManager;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The jar's entry point, for both the server and the command-line client. */
public final class Main {
    private static final String SERVER = "server";
    private static final int HELP_WIDTH = 80;

    private final ServerLauncher launcher;

    private Main(ServerLauncher launcher) {
        this.launcher = Objects.requireNonNull(launcher, "launcher");
    }

    /** A command line whose {@code server} command runs this launcher. */
    public static Main create(ServerLauncher launcher) {
        return new Main(launcher);
    }

    /** Runs one command and ends the process with its exit status. */
    public static void main(String[] args) {
        TypedPath.tolerateWorkingDirectory();
        if (isServer(args)) {
            ServerLogConfigurator.expectServer();
            JdkModules.problem().ifPresent(problem -> {
                console().error(problem, "error");
                System.exit(Exit.ERROR);
            });
            CompilerDirectives.addIfUseful();
            // A node asks the system for names. The resolver of Vert.x would only log a warning on macOS.
            System.setProperty("vertx.disableDnsResolver", "true");
            // Netty wants a hardware address only for the ids of its channels, and warns on a machine that is offline.
            System.getProperties().putIfAbsent("io.netty.machineId", "02:00:00:00:00:00");
        } else if (args.length > 0) {
            startLightly();
            // A command uses the JDK's sockets, but Vert.x would unpack and load the native transports anyway.
            System.setProperty("io.netty.transport.noNative", "true");
        }
        Console console = console();
        try {
            String[] typed = asTyped(args, console);
            System.exit(
                    create(new NodeLauncher(console.outWriter(), console.err())).run(console, typed));
        } catch (CliException unreadable) {
            console.error(unreadable.getMessage(), unreadable.code());
            System.exit(unreadable.exitStatus());
        }
    }

    private static String[] asTyped(String[] args, Console console) {
        if (OperatingSystem.isWindows()) {
            String commandLine = Kernel32.get().map(Kernel32::commandLine).orElse("");
            return Arguments.asTypedOnWindows(
                    args, commandLine, System.getProperty("sun.java.command", ""), console::tell);
        }
        // A server's only non-ASCII arguments are file names, which Java encodes with the charset that decoded them.
        return isServer(args) ? args : Arguments.asTyped(args);
    }

    private static Console console() {
        // Colour codes are control characters, so the terminal guard would display them as text.
        System.setProperty("picocli.ansi", "false");
        // System.out uses the locale's charset, but values must be written byte for byte.
        Console console = Console.of(
                System.in,
                Terminal.guarded(new StandardOutput()),
                ConsoleOutput.of(Terminal.ERR, new FileOutputStream(FileDescriptor.err)),
                System.getenv());
        return Terminal.isBehind(Terminal.ERR) ? console.watching(Terminal.isBehind(Terminal.IN)) : console;
    }

    /**
     * Turns off logging and the DNS resolver of Vert.x, which together take a third of a client command's startup time. A failure should
     * also be a single line on stderr, without warnings from libraries.
     */
    static void startLightly() {
        System.setProperty("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        // With SLF4J disabled, Vert.x and Netty fall back to the JDK's logging, which prints warnings.
        LogManager.getLogManager().reset();
        System.setProperty("vertx.disableDnsResolver", "true");
        // A watch or a lock must follow a node to its new address.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
    }

    /**
     * Runs one command.
     *
     * @return its exit status, one of {@code FailureCode.Exit}
     */
    public int run(Console console, String... args) {
        Failures failures = new Failures(console);
        CommandLine root = isServer(args) ? serverCommandLine(console) : commandLineFor(console, args);
        return root.setOut(console.outWriter())
                .setErr(console.err())
                // A value may begin with @: the put command gives it its own meaning.
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setUsageHelpWidth(HELP_WIDTH)
                .setParameterExceptionHandler(failures::usage)
                .setExecutionExceptionHandler(failures::failed)
                .execute(LeadingOptions.behindCommand(root, CredentialOptions.withKeySpeltOut(args)));
    }

    private static boolean isServer(String... args) {
        return args.length > 0 && args[0].equals(SERVER);
    }

    /** Builds a parser for {@code server} alone. Reflecting on the other commands' options takes a twentieth of a restart. */
    private CommandLine serverCommandLine(Console console) {
        CommandLine root = new CommandLine(new Root()).addSubcommand(new ServerCommand(console, launcher));
        describe(root);
        return root;
    }

    /** Builds a parser for all commands. */
    CommandLine commandLine(Console console) {
        return commandLine(console, commands(console));
    }

    /** Builds a parser for the named command alone. Reflecting on all the others takes a third of a short command's time. */
    private CommandLine commandLineFor(Console console, String[] args) {
        String name = LeadingOptions.firstWordBehind(args);
        List<Object> named = commands(console).stream()
                .filter(command -> !(command instanceof HelpCommand || command instanceof CompletionCommand))
                .filter(command ->
                        command.getClass().getAnnotation(Command.class).name().equals(name))
                .toList();
        return named.isEmpty() ? commandLine(console) : commandLine(console, named);
    }

    private List<Object> commands(Console console) {
        return List.of(
                new ServerCommand(console, launcher),
                new PutCommand(console),
                new GetCommand(console),
                new DeleteCommand(console),
                new ExpireCommand(console),
                new AddCommand(console),
                new RateLimitCommand(console),
                new TakeCommand(console),
                new ListCommand(console),
                new CountCommand(console),
                new UsageCommand(console),
                new ExplainCommand(console),
                new WatchCommand(console),
                new LockCommand(console),
                new ExportCommand(console),
                new ImportCommand(console),
                new BackupCommand(console),
                new RestoreCommand(console),
                new BackupsCommand(),
                new ClusterCommand(),
                new TokenCommand(),
                new HealthCommand(console),
                new VersionCommand(console),
                new CompletionCommand(console),
                new HelpCommand());
    }

    private static List<Object> subcommands(Console console, Object command) {
        if (command instanceof ClusterCommand) {
            return List.of(
                    new ClusterCommand.Nodes(console),
                    new StatusCommand(console),
                    new SetCommand(console),
                    new ClusterCommand.Join(console),
                    new ClusterCommand.Leave(console),
                    new ClusterCommand.Confirm(console),
                    new ClusterCommand.Ring(console),
                    new ClusterCommand.Owners(console),
                    new HelpCommand());
        }
        if (command instanceof BackupsCommand) {
            return List.of(
                    new BackupsCommand.Listing(console),
                    new BackupsCommand.Verify(console),
                    new BackupsCommand.Cat(console),
                    new BackupsCommand.Discard(console),
                    new BackupsCommand.Sleep(),
                    new HelpCommand());
        }
        if (command instanceof TokenCommand) {
            return List.of(
                    new TokenCreateCommand(console),
                    new TokenCommand.Listing(console),
                    new TokenCommand.Revoke(console),
                    new HelpCommand());
        }
        return List.of();
    }

    private static CommandLine commandLine(Console console, List<Object> commands) {
        CommandLine root = new CommandLine(new Root());
        for (Object command : commands) {
            CommandLine line = new CommandLine(command);
            subcommands(console, command).forEach(line::addSubcommand);
            root.addSubcommand(line);
        }
        root.getCommandSpec()
                .versionProvider(() -> new String[] {VersionCommand.line()})
                .addOption(OptionSpec.builder("--version")
                        .versionHelp(true)
                        .description("Print the version and exit.")
                        .build());
        describe(root);
        CommandGroups.applyTo(root);
        return root;
    }

    /** Adds what all commands share: {@code --help} and the help headings. Each command lists its own exit statuses. */
    private static void describe(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        spec.usageMessage().exitCodeListHeading("%nExit status:%n");
        if (spec.helpCommand()) {
            spec.usageMessage()
                    .exitCodeList(UsageMessageSpec.keyValuesMap("0:the help was printed", ExitStatusHelp.USAGE));
        } else {
            spec.addOption(OptionSpec.builder("-h", "--help")
                    .usageHelp(true)
                    .description("Show this help and exit.")
                    .build());
            spec.usageMessage()
                    .optionListHeading("%nOptions:%n")
                    .parameterListHeading("%nParameters:%n")
                    .commandListHeading("%nCommands:%n")
                    .abbreviateSynopsis(true)
                    .sortOptions(false);
        }
        command.getSubcommands().values().forEach(Main::describe);
    }

    @Command(
            name = "kvorum",
            description = "Kvorum is a leaderless, durable, distributed key-value store. This program is both the"
                    + " server and the command-line client.",
            exitCodeList = {
                "0:success",
                ExitStatusHelp.REFUSED,
                ExitStatusHelp.USAGE,
                "3:the key, member or account does not exist",
                "4:conflict: a condition failed, or the cluster's state does not allow the request",
                "5:the cluster is unavailable, or the outcome of a write is unknown"
            },
            footer = {
                "%nEach command's help describes its own exit statuses.",
                "%nThe --server, --timeout, TLS and token options can also go before the command.",
                "%nExamples:",
                "  kvorum server",
                "  kvorum put hello world",
                "  kvorum get hello",
                "  kvorum --server localhost:8081 list",
                "  kvorum cluster nodes --server localhost:8080,localhost:8081",
                "  kvorum help put"
            })
    private static final class Root {}
}
