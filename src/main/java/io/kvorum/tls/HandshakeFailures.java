package io.kvorum.tls;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Extracts the reason for a failed handshake, which the TLS engines bury in a chain of causes. */
public final class HandshakeFailures {
    private static final int MAX_CAUSES = 16;
    /** Matches the alerts that reject a certificate, as worded by JDK 17, JDK 25 and BoringSSL. */
    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile("(?i)(Received fatal alert: |fatal; Alert: |_ALERT_)(\\w*certificate|unknown_ca)");

    /** Matches the errors of BoringSSL and the JDK for a TLS record that is too short to be encrypted. */
    private static final Pattern UNENCRYPTED =
            Pattern.compile("BAD_PACKET_LENGTH|Insufficient buffer remaining for AEAD");

    private HandshakeFailures() {}

    /** The subject of the certificate that this side refused, and the reason; empty when it refused none. */
    public static Optional<String> refusedCertificate(Throwable failure) {
        return causes(failure)
                .filter(RefusedCertificateException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst();
    }

    /** Says which certificate was refused and why, around a verdict such as "is not trusted". */
    public static String refusal(Throwable failure, String verdict) {
        return causes(failure)
                .filter(RefusedCertificateException.class::isInstance)
                .map(refused -> ((RefusedCertificateException) refused).clause(verdict))
                .findFirst()
                .orElseGet(() -> "the certificate " + verdict + " (" + reason(failure) + ")");
    }

    /** Whether the peer rejected this side's certificate. */
    public static boolean isCertificateAlert(Throwable failure) {
        return has(failure, SSLException.class)
                && CERTIFICATE_ALERT.matcher(reason(failure)).find();
    }

    /** Whether the peer aborted with an unencrypted alert. In TLS 1.3, this is how OpenSSL rejects a server's certificate. */
    public static boolean isUnencryptedAlert(Throwable failure) {
        return UNENCRYPTED.matcher(reason(failure)).find();
    }

    /** The {@link #refusedCertificate} if there is one, otherwise the innermost cause's message. */
    public static String reason(Throwable failure) {
        return refusedCertificate(failure).orElseGet(() -> causes(failure)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .reduce((outer, inner) -> inner)
                .orElse("the connection was closed"));
    }

    /** Whether the failure or one of its causes is of this kind. */
    public static boolean has(Throwable failure, Class<? extends Throwable> kind) {
        return causes(failure).anyMatch(kind::isInstance);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
