package io.kvorum.protocol;

import io.kvorum.access.ClusterSecret;
import io.kvorum.access.Tokens;
import io.kvorum.version.WholeNumber;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A call under the cluster's secret. Its header {@value InternalHeaders#SIGNATURE} is {@code millis.sender.number.body.signature}.
 * The signature covers the other four, method, target, content type and the headers of nodes; so a stranger is refused before its
 * body is read. The answer's header is a signature of the call's, with its own status, headers and body.
 *
 * @param body the SHA-256 of the call's body, in base64url
 */
public record SignedCall(ClusterSecret secret, Stamp stamp, String body, String signature) {
    private static final int PARTS = 5;

    /**
     * What makes a call the only one of its kind.
     *
     * @param millis on the sender's wall clock
     * @param sender random, and the same for all calls of a process
     * @param number counts them
     */
    public record Stamp(long millis, String sender, long number) {
        String text() {
            return millis + "." + sender + "." + number;
        }
    }

    /**
     * A call without its body.
     *
     * @param headers yields null for one that is absent
     */
    public record Head(String method, String target, String contentType, UnaryOperator<String> headers) {}

    public static SignedCall sign(ClusterSecret secret, Stamp stamp, Head head, byte[] body) {
        String digest = digest(List.of(body));
        return new SignedCall(secret, stamp, digest, secret.sign(callText(stamp, head, digest)));
    }

    /** The call that came with this header; null unless one of the secrets has signed it. */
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

    /** The header for the answer. */
    public String signAnswer(int status, UnaryOperator<String> headers, List<byte[]> parts) {
        return secret.sign(answerText(status, headers, parts));
    }

    /** Whether this is what a node with the secret answered to this very call. */
    public boolean isAnswer(int status, UnaryOperator<String> headers, byte[] bytes) {
        return secret.hasSigned(answerText(status, headers, List.of(bytes)), headers.apply(InternalHeaders.SIGNATURE));
    }

    private static String callText(Stamp stamp, Head head, String body) {
        return text(head.headers(), "call", stamp.text(), body, head.method(), head.target(), head.contentType());
    }

    private String answerText(int status, UnaryOperator<String> headers, List<byte[]> parts) {
        return text(headers, "answer", signature, Integer.toString(status), digest(parts));
    }

    /** A line for each part, none of which can hold a line end; what is absent differs from what is empty. */
    private static String text(UnaryOperator<String> headers, String... parts) {
        StringBuilder text = new StringBuilder(512);
        for (String part : parts) {
            line(text, part);
        }
        for (String name : InternalHeaders.SIGNED) {
            line(text, headers.apply(name));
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
        MessageDigest digest = Tokens.newDigest();
        parts.forEach(digest::update);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(digest.digest());
    }
}
