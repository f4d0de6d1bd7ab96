package io.kvorum.protocol;

import io.kvorum.access.ClusterSecret;
import io.kvorum.text.Sha256;
import io.kvorum.version.WholeNumber;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A call between nodes that is signed with the cluster secret. Its {@value InternalHeaders#SIGNATURE} header has the
 * form {@code millis.sender.number.body.signature}. The signature covers the other four parts, the method, the target,
 * the content type and the internal headers. An unauthenticated caller is therefore refused before its body is read.
 * The response is signed too, over the call's signature and the response's own status, headers and body.
 *
 * @param body the SHA-256 of the call's body, in base64url
 */
public record SignedCall(ClusterSecret secret, Stamp stamp, String body, String signature) {
    private static final int PARTS = 5;

    /**
     * The values that make a signed call unique.
     *
     * @param millis the time on the sender's wall clock
     * @param sender a random id that is the same for all calls of a process
     * @param number the sequence number of the call within that process
     */
    public record Stamp(long millis, String sender, long number) {
        String text() {
            return millis + "." + sender + "." + number;
        }
    }

    /**
     * The parts of a call other than its body.
     *
     * @param headers looks up a header by name, and returns null if it is absent
     */
    public record Head(String method, String target, String contentType, UnaryOperator<String> headers) {}

    public static SignedCall sign(ClusterSecret secret, Stamp stamp, Head head, byte[] body) {
        String digest = digest(List.of(body));
        return new SignedCall(secret, stamp, digest, secret.sign(callText(stamp, head, digest)));
    }

    /** Verifies a call's signature header. Returns null unless one of the secrets signed the call. */
    public static SignedCall verify(List<ClusterSecret> secrets, String header, Head head) {
        String[] parts = header.split("\\.", PARTS);
        if (parts.length != PARTS) {
            return null;
        }
        Stamp stamp = new Stamp(WholeNumber.parse(parts[0]), parts[1], WholeNumber.parse(parts[2]));
        String text = callText(stamp, head, parts[3]);
        for (ClusterSecret secret : secrets) {
            if (stamp.number() >= 0 && secret.hasSigned(text, parts[4])) {
                return new SignedCall(secret, stamp, parts[3], parts[4]);
            }
        }
        return null;
    }

    public String header() {
        return stamp.text() + "." + body + "." + signature;
    }

    public boolean hasBody(byte[] bytes) {
        return body.equals(digest(List.of(bytes)));
    }

    /** The signature header for the response to this call. */
    public String signAnswer(int status, UnaryOperator<String> headers, List<byte[]> parts) {
        return secret.sign(answerText(status, headers, parts));
    }

    /** Whether a node that has the secret sent this response to this very call. */
    public boolean isAnswer(int status, UnaryOperator<String> headers, byte[] bytes) {
        return secret.hasSigned(answerText(status, headers, List.of(bytes)), headers.apply(InternalHeaders.SIGNATURE));
    }

    private static String callText(Stamp stamp, Head head, String body) {
        return text(head.headers(), "call", stamp.text(), body, head.method(), head.target(), head.contentType());
    }

    private String answerText(int status, UnaryOperator<String> headers, List<byte[]> parts) {
        return text(headers, "answer", signature, Integer.toString(status), digest(parts));
    }

    /**
     * The text to sign, with one line per part. No part can contain a newline, and an absent part differs from an empty
     * one.
     */
    private static String text(UnaryOperator<String> headers, String... parts) {
        StringBuilder text = new StringBuilder(512);
        for (String part : parts) {
            line(text, part);
        }
        for (String name : InternalHeaders.SIGNED) {
            line(text, headers.apply(name));
        }
        // The last release signs this header only if it is there.
        String exclusions = headers.apply(InternalHeaders.EXCLUSIONS);
        if (exclusions != null) {
            line(text, exclusions);
        }
        return text.toString();
    }

    private static void line(StringBuilder text, String part) {
        if (part != null) {
            text.append('=').append(part);
        }
        text.append('\n');
    }

    private static String digest(List<byte[]> parts) {
        MessageDigest digest = Sha256.newDigest();
        parts.forEach(digest::update);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(digest.digest());
    }
}
