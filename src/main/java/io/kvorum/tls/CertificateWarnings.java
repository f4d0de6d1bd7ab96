package io.kvorum.tls;

import io.kvorum.runtime.NamedFile;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What an operator should hear of certificates before a handshake fails. */
final class CertificateWarnings {
    private static final Duration NOTICE = Duration.ofDays(14);

    private CertificateWarnings() {}

    /** Of one that is not valid now, or not for much longer. */
    static Optional<String> ofTime(NamedFile file, X509Certificate certificate, Instant now) {
        Instant end = Certificates.end(certificate);
        return whyNotValid(certificate, now)
                .or(() -> now.plus(NOTICE).isAfter(end)
                        ? Optional.of("expires at " + end + ": renew it")
                        : Optional.empty())
                .map(fault -> "The certificate " + Certificates.describe(certificate) + " in " + file.path() + " ("
                        + file.name() + ") " + fault);
    }

    static Optional<String> whyNotValid(X509Certificate certificate, Instant now) {
        if (now.isAfter(Certificates.end(certificate))) {
            return Optional.of("expired at " + Certificates.end(certificate) + ": renew it");
        }
        return now.isBefore(Certificates.beginning(certificate))
                ? Optional.of("is not valid before " + Certificates.beginning(certificate) + ": check the clocks")
                : Optional.empty();
    }

    /**
     * Why others will not take the node's own certificate.
     *
     * @param host under which they call; null when that is not known
     */
    static List<String> ofOwn(Credentials credentials, String node, String host) {
        X509Certificate own = credentials.identity().certificate();
        List<String> warnings = new ArrayList<>();
        String which = "the certificate " + Certificates.describe(own) + " in tls.certificateFile";
        if (host != null && !Certificates.names(own, host)) {
            warnings.add("Whoever calls this node at " + host + " (http.advertised) may refuse " + which
                    + ": add that host to its subject alternative names");
        }
        if (!credentials.knowsNodes()) {
            return warnings;
        }
        String refused = "Other nodes will refuse " + which + ": ";
        if (!node.equals(Certificates.commonName(own))) {
            warnings.add(refused + "its common name must be " + node + " (node.id)");
        }
        if (!Certificates.hasUsageOfNode(own)) {
            warnings.add(refused + "its extended key usage must name serverAuth and clientAuth");
        } else if (!credentials.authorities().isOfCluster(credentials.identity().chain())) {
            warnings.add(refused + "no valid chain leads from it to an authority in tls.authoritiesFile");
        }
        return warnings;
    }
}
