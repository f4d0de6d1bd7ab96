package io.kvorum.client.connection;

import io.kvorum.runtime.NamedFile;
import java.nio.file.Path;
import java.util.function.Supplier;

/** A bearer token that is fit for a header. Netty would quote an unfit one in its exception. */
public record Token(String secret) implements Supplier<String> {
    /** Half of what a node takes of headers. */
    private static final int LONGEST = 8 * 1024;

    /** @throws IllegalArgumentException when it is none; white space around it is dropped */
    public Token {
        secret = secret == null ? "" : secret.strip();
        String flaw = flaw(secret);
        if (flaw != null) {
            throw new IllegalArgumentException("The token " + flaw);
        }
    }

    /**
     * Blocks while it reads the file.
     *
     * @throws IllegalArgumentException when it holds no token
     */
    static Token read(Path path) {
        NamedFile file = NamedFile.secret("The client's token file", path.toString());
        String secret = file.read().strip();
        String flaw = flaw(secret);
        if (flaw != null) {
            throw file.unusable("the token " + flaw);
        }
        return new Token(secret);
    }

    /** The end of a sentence about the token; null when it is fit. */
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
