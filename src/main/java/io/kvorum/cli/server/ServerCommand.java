package io.kvorum.cli.server;

import io.kvorum.cli.terminal.Console;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "server",
        description = "Run a node until it receives SIGTERM or Ctrl-C.",
        exitCodeList = {
            "0:the node stopped cleanly, or --check-config found no errors",
            "1:the node failed or could not start, and requires manual intervention",
            "2:invalid usage or configuration",
            "3:the node ran out of memory",
            "5:the node could not start, but a retry may succeed (port in use, data directory locked, disk full"
                    + " or cluster unreachable)"
        },
        footer = {
            "%nPrecedence, highest first: flags, environment variables (such as KVORUM_NODE_ID),"
                    + " the --conf file, and defaults.",
            "%nExamples:",
            "  kvorum server",
            "  kvorum server --id node1 --addr :8080 --data-dir kv-data \\",
            "    --peers node2=localhost:8081,node3=localhost:8082 --n 3 --w 2 --r 2",
            "  kvorum server --id node4 --addr :8083 --join localhost:8080",
            "  kvorum server --conf node1.json --set wal.fsync=interval --check-config"
        })
public final class ServerCommand implements Callable<Integer> {
    private final Console console;
    private final ServerLauncher launcher;
    private final SortedMap<String, String> flags = new TreeMap<>();

    @Spec
    private CommandSpec spec;

    @Option(names = "--conf", paramLabel = "FILE", description = "JSON configuration file (env KVORUM_CONF).")
    private String conf;

    @Option(names = "--check-config", description = "Validate the configuration, print all errors, and exit.")
    private boolean checkConfig;

    @Option(
            names = "--salvage",
            description = "Start even if data files are corrupt. Recovers the readable data and sets the corrupt files"
                    + " aside.")
    private boolean salvage;

    @Option(
            names = "--stop-when-ready",
            description = "Exit as soon as the node is ready. Use this to check that the node can load its data.")
    private boolean stopWhenReady;

    @Option(
            names = "--set",
            paramLabel = "SECTION.FIELD=VALUE",
            description = "Override any configuration setting. Repeatable.")
    private List<String> settings;

    public ServerCommand(Console console, ServerLauncher launcher) {
        this.console = console;
        this.launcher = launcher;
    }

    @Option(names = "--id", paramLabel = "ID", description = "ID of this node in the cluster (default node1).")
    void id(String text) {
        flag("node.id", text);
    }

    @Option(
            names = "--addr",
            paramLabel = "HOST:PORT",
            description = "Address to listen on (default 127.0.0.1:8080). \":8080\" listens on loopback only; use"
                    + " \"0.0.0.0:8080\" to listen on all interfaces.")
    void addr(String text) {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        boolean bareIpv6 = host.indexOf(':') >= 0 && !(host.startsWith("[") && host.endsWith("]"));
        if (colon < 0 || colon == text.length() - 1 || bareIpv6) {
            throw usage("--addr must look like :8080, 127.0.0.1:8080 or [::1]:8080, got \"" + text + "\"");
        }
        flag("http.host", host.isEmpty() ? "127.0.0.1" : host.replaceAll("^\\[|]$", ""));
        flag("http.port", text.substring(colon + 1));
    }

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "Data directory (default \"data\"). The node stores its files in DIR/<id>/.")
    void dataDir(String text) {
        flag("node.dataDir", text);
    }

    @Option(names = "--peers", paramLabel = "ID=HOST:PORT,...", description = "The other members of the cluster.")
    void peers(String text) {
        flag("cluster.peers", text);
    }

    @Option(names = "--join", paramLabel = "HOST:PORT", description = "Join the cluster through this member.")
    void join(String text) {
        flag("cluster.join", text);
    }

    @Option(
            names = "--n",
            paramLabel = "N",
            description = "Number of replicas per key (default 3 in a cluster, 1 on a standalone node).")
    void n(String text) {
        flag("quorum.n", text);
    }

    @Option(names = "--w", paramLabel = "W", description = "Write quorum (default 2 in a cluster).")
    void w(String text) {
        flag("quorum.w", text);
    }

    @Option(names = "--r", paramLabel = "R", description = "Read quorum (default 2 in a cluster).")
    void r(String text) {
        flag("quorum.r", text);
    }

    @Option(names = "--log-level", paramLabel = "LEVEL", description = "Log level: error, warn, info, debug or trace.")
    void logLevel(String text) {
        flag("log.level", text);
    }

    private void set(String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw usage(
                    "--set must have the form SECTION.FIELD=VALUE, such as wal.fsync=interval, got \"" + text + "\"");
        }
        flag(text.substring(0, equals), text.substring(equals + 1));
    }

    private void flag(String path, String text) {
        String before = flags.putIfAbsent(path, text);
        if (before != null) {
            throw usage(path + " is set twice on the command line, to \"" + before + "\" and \"" + text + "\"");
        }
    }

    @Override
    public Integer call() {
        if (settings != null) {
            settings.forEach(this::set);
        }
        return launcher.run(new ServerArgs(confPath(), flags, salvage, checkConfig, stopWhenReady, console.env()));
    }

    private Optional<Path> confPath() {
        String text = conf != null ? conf : console.env().get("KVORUM_CONF");
        try {
            return Optional.ofNullable(text).filter(t -> !t.isEmpty()).map(Path::of);
        } catch (InvalidPathException e) {
            throw usage("\"" + text + "\" is not a valid file name in the current locale. Set LC_ALL=C.UTF-8");
        }
    }

    private ParameterException usage(String sentence) {
        return new ParameterException(spec.commandLine(), sentence);
    }
}
