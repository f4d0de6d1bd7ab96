package io.kvorum.cli.command;

import io.kvorum.cli.terminal.KeySpelling;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A command's key, given either literally or percent-encoded as {@code kvorum list} prints it. */
public final class KeyArgument {
    public static final String ENCODED = "Percent-encoded key, as printed by \"kvorum list\". Use this instead of KEY.";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key (any UTF-8 text).")
    private String first;

    @Option(names = KeySpelling.OPTION, paramLabel = "ENCODED", description = ENCODED)
    private String encoded;

    /** The key of a command that has no other parameters. */
    public String key() {
        if (encoded == null) {
            return required(first, "KEY");
        }
        if (first != null) {
            throw both();
        }
        return decoded(encoded, this::usage);
    }

    /**
     * The parameter after the key.
     *
     * @param second the positional parameter at index 1, or null
     * @param label the parameter's name in the help
     */
    public String after(String second, String label) {
        if (encoded == null) {
            return required(second, label);
        }
        if (second != null) {
            throw both();
        }
        return required(first, label);
    }

    /** The optional parameter after the key, or {@code otherwise} if it was omitted. */
    public String after(String second, String label, String otherwise) {
        return second == null && (encoded == null || first == null) ? otherwise : after(second, label);
    }

    /** The key of a command that has another parameter after it. */
    public String keyBefore() {
        return encoded == null ? required(first, "KEY") : decoded(encoded, this::usage);
    }

    /**
     * Decodes a percent-encoded key.
     *
     * @param usage creates the error for an invalid command line
     */
    public static String decoded(String encoded, Function<String, ParameterException> usage) {
        try {
            return KeySpelling.decode(encoded);
        } catch (IllegalArgumentException e) {
            throw usage.apply(e.getMessage());
        }
    }

    private String required(String parameter, String label) {
        if (parameter == null) {
            throw usage("Missing required parameter: '" + label + "'");
        }
        return parameter;
    }

    private ParameterException both() {
        return usage("Specify either KEY or " + KeySpelling.OPTION + ", not both");
    }

    private ParameterException usage(String sentence) {
        return new ParameterException(command.commandLine(), sentence);
    }
}
