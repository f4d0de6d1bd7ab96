package io.kvorum.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A secret that all nodes of a cluster share. It never leaves this class; only signatures are sent. Callable from any thread. */
public final class ClusterSecret {
    /** A password would be too weak, because one captured signature allows offline guessing. */
    private static final int MIN_LENGTH = 32;

    private static final String ALGORITHM = "HmacSHA256";

    private final Mac mac;

    private ClusterSecret(String text) {
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(text.getBytes(UTF_8), ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("This JVM does not support " + ALGORITHM, e);
        }
    }

    /**
     * Parses a file with one secret per line. The first is used for signing, and all are accepted. Lines that begin with # are comments.
     *
     * @throws IllegalArgumentException if the file is invalid; the message is a clause that ends a sentence about it
     */
    public static List<ClusterSecret> parse(String text) {
        List<String> lines = text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
        if (lines.isEmpty() || lines.stream().anyMatch(line -> line.length() < MIN_LENGTH)) {
            String found = lines.isEmpty() ? "no secrets" : "a secret shorter than " + MIN_LENGTH + " characters";
            throw new IllegalArgumentException("it contains " + found
                    + ". Put one secret on each line; generate secrets with \"openssl rand -hex 32\"");
        }
        return lines.stream().map(ClusterSecret::new).toList();
    }

    /** The HMAC-SHA256 of the text, in base64url. */
    public synchronized String sign(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    }

    /** Compares in constant time. */
    public boolean hasSigned(String text, String signature) {
        return signature != null && MessageDigest.isEqual(sign(text).getBytes(UTF_8), signature.getBytes(UTF_8));
    }
}
