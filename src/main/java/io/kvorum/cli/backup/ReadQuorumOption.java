package io.kvorum.cli.backup;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.ClusterCalls;
import io.kvorum.cli.command.Failures;
import io.kvorum.client.KvClientException;
import io.kvorum.client.QuorumLevel;
import io.kvorum.failure.FailureCode;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The {@code --r} option of the commands that copy all keys out of a cluster. */
final class ReadQuorumOption {
    @Option(
            names = "--r",
            paramLabel = "R",
            description = "Read quorum: a number, \"one\", \"quorum\" or \"all\". With \"one\", a single replica"
                    + " is enough, but the output may be missing recent writes.")
    private String text;

    /**
     * Wraps the work so that it reads pages with this quorum. Without the option, a quorum failure gets advice appended.
     *
     * @param parser parses the option's value
     * @param advice names the option that helps when too few replicas respond
     */
    Consumer<ClusterCalls> applied(Function<String, QuorumLevel> parser, String advice, Consumer<ClusterCalls> work) {
        QuorumLevel r = parser.apply(text);
        return cluster -> {
            cluster.readWith(r);
            try {
                work.accept(cluster);
            } catch (KvClientException e) {
                if (r != null || !e.codeText().equals(FailureCode.READ_QUORUM_UNAVAILABLE.code())) {
                    throw e;
                }
                throw new CliException(Failures.exitStatus(e), e.codeText(), e.detail() + ". " + advice);
            }
        };
    }
}
