package io.kvorum.cli.keys;

import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command's key prefix. It may also be given as {@code --prefix}, which {@code delete} and {@code export} require. */
public final class PrefixArgument {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Literal key prefix; no wildcards.")
    private String parameter;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Another way to specify PREFIX.")
    private String option;

    /** Returns the prefix, or throws what {@code usage} makes of the message if there are two. */
    public Optional<String> value(Function<String, ? extends RuntimeException> usage) {
        if (parameter != null && option != null) {
            throw usage.apply("Specify PREFIX or --prefix, not both");
        }
        return Optional.ofNullable(parameter == null ? option : parameter);
    }
}
