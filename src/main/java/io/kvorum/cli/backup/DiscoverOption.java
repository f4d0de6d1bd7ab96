package io.kvorum.cli.backup;

import io.kvorum.cli.command.ClusterCalls;
import picocli.CommandLine.Option;

/** {@code --discover} of the commands that write many keys. */
final class DiscoverOption {
    @Option(
            names = "--discover",
            arity = "1",
            paramLabel = "BOOL",
            description = "Also write to reachable members that --server does not list (default true). Use false to"
                    + " keep all requests on a proxy.")
    private boolean discover = true;

    void applyTo(ClusterCalls cluster) {
        if (!discover) {
            cluster.useOnlyGivenServers();
        }
    }
}
