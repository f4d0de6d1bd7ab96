package io.kvorum.access;

import io.kvorum.text.Sha256;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An account, which authenticates with exactly one of a token, a client certificate or a JWT.
 *
 * @param sha256 the token's hash in hex, or null
 * @param commonName the common name of the certificate's subject, or null
 * @param jwtSubject the {@code sub} claim of the identity provider's JWTs, or null
 * @param expires null for never
 * @param revoked whether it is revoked. It then stays in the file, because a node without accounts would admit everyone
 * @param changedBy who created or revoked it, as self-reported for the audit trail; null if unknown
 */
public record Account(
        String name,
        String sha256,
        String commonName,
        String jwtSubject,
        Rights rights,
        Instant expires,
        boolean revoked,
        String changedBy) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    private static final Pattern SHA256 = Pattern.compile("[0-9A-Fa-f]{64}");
    private static final int RETIRED_STEM = 40;
    private static final int RETIRED_DIGITS = 8;

    /** @throws IllegalArgumentException if a field is invalid */
    public Account {
        Objects.requireNonNull(rights, "rights");
        if (name == null || !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "an account name must consist of 1 to 64 letters, digits, dots, dashes, underscores or @ signs,"
                            + " and must start with a letter or digit");
        }
        if (Stream.of(sha256, commonName, jwtSubject).filter(Objects::nonNull).count() != 1) {
            throw new IllegalArgumentException(
                    "exactly one of \"sha256\", \"commonName\" or \"jwtSubject\" is required");
        }
        if (sha256 != null && !SHA256.matcher(sha256).matches()) {
            throw new IllegalArgumentException("\"sha256\" must be a hash of 64 hex digits, not the token itself");
        }
        sha256 = sha256 == null ? null : sha256.toLowerCase(Locale.ROOT);
    }

    /** Creates an account that uses a token or a certificate. */
    public Account(
            String name,
            String sha256,
            String commonName,
            Rights rights,
            Instant expires,
            boolean revoked,
            String changedBy) {
        this(name, sha256, commonName, null, rights, expires, revoked, changedBy);
    }

    public Account revokedBy(String who) {
        return new Account(name, sha256, commonName, jwtSubject, rights, expires, true, who);
    }

    /** A revoked and renamed copy, which keeps the common name or JWT subject after another account has taken the name. */
    Account retired() {
        return new Account(retiredName(), sha256, commonName, jwtSubject, rights, expires, true, changedBy);
    }

    /** The name of the {@link #retired} copy, which includes a hash of the common name or JWT subject. */
    public String retiredName() {
        String proof = commonName != null ? "CN=" + commonName : "sub=" + jwtSubject;
        return name.substring(0, Math.min(name.length(), RETIRED_STEM)) + ".revoked-"
                + Sha256.hex(proof).substring(0, RETIRED_DIGITS);
    }

    public boolean hasExpired(long wallMillis) {
        return expires != null && !Instant.ofEpochMilli(wallMillis).isBefore(expires);
    }
}
