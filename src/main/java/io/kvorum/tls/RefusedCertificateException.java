package io.kvorum.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** Says whose certificate this side of a handshake refused, and why. */
final class RefusedCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;

    private final String subject;
    private final String why;

    /** @param cause from which the TLS engines choose the alert that they send */
    RefusedCertificateException(X509Certificate certificate, String why, Throwable cause) {
        super(Certificates.describe(certificate) + ": " + why, cause);
        this.subject = Certificates.describe(certificate);
        this.why = why;
    }

    /** As a clause around a verdict such as "is not trusted". */
    String clause(String verdict) {
        return "the certificate " + subject + " " + verdict + " because " + why;
    }

    String why() {
        return why;
    }
}
