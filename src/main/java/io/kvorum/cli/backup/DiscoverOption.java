package io.kvorum.cli.backup;

import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.terminal.Console;
import picocli.CommandLine.Option;

/**
 * The {@code --discover} option of the commands that write many keys. It is off by default, because advertised addresses bypass a proxy. On
 * cloned disks, they may also lead to the original cluster, which has the same id.
 */
final class DiscoverOption {
    @Option(
            names = "--discover",
            description = "Also write to the members that --server does not list, at their advertised addresses."
                    + " This bypasses a proxy.")
    private boolean discover;

    void applyTo(ClusterCalls cluster, Console console) {
        if (discover) {
            cluster.discover();
        } else {
            cluster.whenForwarded(() -> console.tell("hint: some keys are forwarded to members that --server does not"
                    + " list. Listing them, or adding --discover, is faster"));
        }
    }
}
