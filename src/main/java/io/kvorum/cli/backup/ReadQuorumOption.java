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

/** {@code --r} of the commands that copy all keys out of a cluster. */
final class ReadQuorumOption {
    @Option(
            names = "--r",
            paramLabel = "R",
            description = "Read quorum: a number, \"one\", \"quorum\" or \"all\". With \"one\", a single replica"
                    + " is enough, but the output may be missing recent writes.")
    private String text;

    /**
     * The work, with its pages read under this quorum. Where too few replicas answer, its failure gives advice.
     *
     * @param parser reads what was typed
     * @param advice names the option that helps then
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
