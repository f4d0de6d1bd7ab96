package io.kvorum.tls;

import io.kvorum.runtime.NamedFile;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Warns about a certificate's validity period before handshakes start to fail. */
final class CertificateWarnings {
    private static final Duration LONGEST_NOTICE = Duration.ofDays(14);
    /** Avoids warning before an automatic renewal, which most tools perform when a third of the lifetime is left. */
    private static final int LIFETIME_PER_NOTICE = 4;

    private CertificateWarnings() {}

    /** Whether it has expired, or is within both its last 14 days and the last quarter of its lifetime. */
    static boolean isExpiring(X509Certificate certificate, Instant now) {
        Instant end = Certificates.end(certificate);
        Duration left = Duration.between(now, end);
        Duration lifetime = Duration.between(Certificates.beginning(certificate), end);
        return left.compareTo(LONGEST_NOTICE) < 0 && left.compareTo(lifetime.dividedBy(LIFETIME_PER_NOTICE)) < 0;
    }

    /** A warning if the certificate is not valid now or expires soon. */
    static Optional<String> ofTime(NamedFile file, X509Certificate certificate, Instant now) {
        Instant end = Certificates.end(certificate);
        return whyNotValid(certificate, now)
                .or(() -> isExpiring(certificate, now)
                        ? Optional.of("expires at " + end + "; renew it")
                        : Optional.empty())
                .map(fault -> "The certificate " + Certificates.describe(certificate) + " in " + file.path() + " ("
                        + file.name() + ") " + fault);
    }

    static Optional<String> whyNotValid(X509Certificate certificate, Instant now) {
        if (now.isAfter(Certificates.end(certificate))) {
            return Optional.of("expired at " + Certificates.end(certificate) + "; renew it");
        }
        return now.isBefore(Certificates.beginning(certificate))
                ? Optional.of("is not valid before " + Certificates.beginning(certificate) + "; check the system clock")
                : Optional.empty();
    }
}
