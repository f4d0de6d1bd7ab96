package io.kvorum.client.connection;

import io.kvorum.runtime.NamedFile;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * A bearer token that is valid in an HTTP header. It is checked here because Netty would quote an invalid token in its
 * exception.
 */
public record BearerToken(String secret) implements Supplier<String> {
    /** Half of a node's header limit. */
    private static final int LONGEST = 8 * 1024;

    /**
     * Strips surrounding white space and validates the token.
     *
     * @throws IllegalArgumentException if the token is invalid
     */
    public BearerToken {
        secret = secret == null ? "" : secret.strip();
        String flaw = flaw(secret);
        if (flaw != null) {
            throw new IllegalArgumentException("The token " + flaw);
        }
    }

    /**
     * Reads a token from a file, and blocks meanwhile.
     *
     * @throws IllegalArgumentException if the file holds no valid token
     */
    static BearerToken read(Path path) {
        NamedFile file = NamedFile.secret("The client's token file", path.toString());
        String secret = file.read().strip();
        String flaw = flaw(secret);
        if (flaw != null) {
            throw file.unusable("the token " + flaw);
        }
        return new BearerToken(secret);
    }

    /** Returns what is wrong with the token, as the end of a sentence, or null if it is valid. */
    private static String flaw(String secret) {
        if (secret.isEmpty()) {
            return "is empty; expected a token from \"kvorum token create\", or a JWT";
        }
        if (secret.length() > LONGEST || !secret.chars().allMatch(c -> c > ' ' && c <= '~')) {
            return "must consist of at most " + LONGEST
                    + " printable ASCII characters, with no spaces and no \"Bearer\" prefix";
        }
        return null;
    }

    @Override
    public String get() {
        return secret;
    }

    @Override
    public String toString() {
        return "Token[hidden]";
    }
}
