package io.kvorum.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** This side of a handshake rejected a certificate. The message gives its subject and the reason. */
final class RefusedCertificateException extends CertificateException {
    private static final long serialVersionUID = 1L;

    private final String subject;
    private final String why;

    /** @param cause determines the alert that the TLS engine sends */
    RefusedCertificateException(X509Certificate certificate, String why, Throwable cause) {
        super(Certificates.describe(certificate) + ": " + why, cause);
        this.subject = Certificates.describe(certificate);
        this.why = why;
    }

    /** Describes the rejection as a clause, with a verdict such as "is not trusted". */
    String clause(String verdict) {
        return "the certificate " + subject + " " + verdict + " because " + why;
    }

    String why() {
        return why;
    }
}
