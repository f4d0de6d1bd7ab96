package io.kvorum.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Says whose certificate this side of a handshake refused, and why. */
final class RefusedCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;

    private final String why;

    /** @param cause from which the TLS engines choose the alert that they send */
    RefusedCertificateException(X509Certificate certificate, String why, Throwable cause) {
        super(Certificates.describe(certificate) + ": " + why, cause);
        this.why = why;
    }

    String why() {
        return why;
    }
}
