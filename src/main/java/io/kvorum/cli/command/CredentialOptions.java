package io.kvorum.cli.command;

import io.kvorum.cli.terminal.Console;
import io.kvorum.cli.terminal.KeySpelling;
import io.kvorum.client.KvClientOptions;
import io.kvorum.runtime.NamedFile;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The TLS and authentication options of a client command. No flag takes a secret, because other users can see command lines. */
public final class CredentialOptions {
    public static final String TOKEN_VARIABLE = "KVORUM_TOKEN";
    static final String HOW_TO_PASS =
            "Pass a token with --token-file FILE or in the environment variable " + TOKEN_VARIABLE;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "PEM file of CA certificates to trust; implies HTTPS (env KVORUM_CACERT).")
    private String authorities;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "PEM file with the client certificate (env KVORUM_CERT).")
    private String certificate;

    @Option(
            names = "--cert-key",
            paramLabel = "FILE",
            description = "PEM file with the client's private key (env KVORUM_KEY). When --cert is given, --key"
                    + " is an alias for --cert-key.")
    private String key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "File containing the token (env KVORUM_TOKEN_FILE). Alternatively, set " + TOKEN_VARIABLE
                    + " to the token itself.")
    private String tokenFile;

    /**
     * With {@code --cert}, treats the first {@code --key} as the private key, as curl does. Any further {@code --key}, such as one that
     * xargs appends, names a key in the store.
     */
    public static String[] withKeySpeltOut(String[] args) {
        List<String> flags = Stream.of(args)
                .takeWhile(word -> !word.equals("--"))
                .map(word -> word.split("=", 2)[0])
                .toList();
        int at = flags.indexOf(KeySpelling.OPTION);
        String[] words = args.clone();
        if (at >= 0 && flags.contains("--cert") && !flags.contains("--cert-key")) {
            words[at] = "--cert-key" + args[at].substring(KeySpelling.OPTION.length());
        }
        return words;
    }

    /**
     * Adds the credentials from flags and environment variables, and warns of files that other users can access.
     *
     * @throws IllegalArgumentException if the credentials are unusable
     */
    KvClientOptions addTo(KvClientOptions options, Console console) {
        NamedFile trusted = file(console, "--cacert", authorities, "KVORUM_CACERT", false);
        NamedFile own = file(console, "--cert", certificate, "KVORUM_CERT", false);
        NamedFile ownKey = file(console, "--cert-key/--key", key, "KVORUM_KEY", true);
        if ((own == null) != (ownKey == null)) {
            throw new IllegalArgumentException(
                    "A client certificate needs both --cert and --cert-key (or KVORUM_CERT and KVORUM_KEY)");
        }
        KvClientOptions trusting = trusted == null ? options : options.authorities(trusted.path());
        return withToken(own == null ? trusting : trusting.certificate(own.path(), ownKey.path()), console);
    }

    private KvClientOptions withToken(KvClientOptions options, Console console) {
        NamedFile file = file(console, "--token-file", tokenFile, "KVORUM_TOKEN_FILE", true);
        String token = tokenFile != null ? "" : console.env().getOrDefault(TOKEN_VARIABLE, "");
        if (file == null) {
            return token.isBlank() ? options : withToken(options, TOKEN_VARIABLE, token);
        }
        if (!token.isBlank()) {
            throw new IllegalArgumentException(
                    "Both " + TOKEN_VARIABLE + " and " + file.name() + " are set; unset one of them");
        }
        KvClientOptions readOnce = withToken(options, file.name(), file.read());
        // A pipe can be read only once. A regular file is reloaded, because a lock may outlive a JWT.
        return Files.isRegularFile(file.path()) ? options.tokenFile(file.path()) : readOnce;
    }

    private static KvClientOptions withToken(KvClientOptions options, String source, String token) {
        try {
            return options.token(token);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot use " + source + ". " + e.getMessage(), e);
        }
    }

    /** The file that the flag or else the variable names, or null if neither is set. */
    private static NamedFile file(Console console, String flag, String given, String variable, boolean isSecret) {
        String text = given != null ? given : console.env().getOrDefault(variable, "");
        if (given == null && text.isBlank()) {
            return null;
        }
        String name = given != null ? flag : variable;
        if (text.isBlank() || text.contains("-----BEGIN")) {
            throw new IllegalArgumentException(name + " must be a file path, not the file's contents");
        }
        String path = TypedPath.asText(text);
        NamedFile file = isSecret ? NamedFile.secret(name, path) : NamedFile.open(name, path);
        if (!Files.isReadable(file.path())) {
            // This read fails with an error that names the flag, which the client could not do.
            String unused = file.read();
        }
        if (Files.isRegularFile(file.path())) {
            file.exposure().ifPresent(warning -> console.tell("warning: " + warning));
        }
        return file;
    }
}
