package io.kvorum.cli.server;

/** Runs a node on behalf of the {@code server} command, which only parses the flags. */
@FunctionalInterface
public interface ServerLauncher {
    /**
     * Runs a node until it is told to stop, or only checks its configuration.
     *
     * @return the exit status, one of {@code FailureCode.Exit}
     */
    int run(ServerArgs args);
}
