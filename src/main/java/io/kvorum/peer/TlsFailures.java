package io.kvorum.peer;

import static io.kvorum.tls.HandshakeFailures.has;
import static io.kvorum.tls.HandshakeFailures.isCertificateAlert;
import static io.kvorum.tls.HandshakeFailures.reason;
import static io.kvorum.tls.HandshakeFailures.refusal;

import io.netty.handler.ssl.NotSslRecordException;
import java.net.ConnectException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;

/**
 * Translates TLS failures with a peer into messages that tell the operator what to fix. A translated failure is a
 * {@link ConnectException}, a definite failure, because the peer has not read the call.
 */
final class TlsFailures {
    private TlsFailures() {}

    /** Whether the peer responded to the handshake with something other than TLS. */
    static boolean meansPlain(Throwable failure) {
        return has(failure, NotSslRecordException.class);
    }

    /** Translates a failure to connect. A failure unrelated to TLS is returned unchanged. */
    static Throwable ofHandshake(Throwable failure, String host) {
        if (meansPlain(failure)) {
            return unsent(
                    "the peer does not speak TLS, but this node has tls.mode=required. Set tls.mode=optional until every node has TLS enabled",
                    failure);
        }
        if (has(failure, CertificateExpiredException.class) || has(failure, CertificateNotYetValidException.class)) {
            return unsent(
                    refusal(failure, "was rejected") + ". Renew the certificate, or check the clocks on both nodes",
                    failure);
        }
        if (has(failure, CertPathBuilderException.class) || has(failure, CertPathValidatorException.class)) {
            return unsent(
                    refusal(failure, "is not trusted")
                            + ". Check tls.authoritiesFile on this node and the peer's certificate chain",
                    failure);
        }
        if (has(failure, CertificateException.class)) {
            return unsent(
                    refusal(failure, "was rejected") + ". The certificate must list " + host
                            + " among its subject alternative names and have the extended key usage serverAuth",
                    failure);
        }
        return has(failure, SSLException.class) && !isCertificateAlert(failure)
                ? unsent("the TLS handshake failed (" + reason(failure) + "). Check the peer's log", failure)
                : ofCall(failure);
    }

    /**
     * Translates the failure of a call that was already written. With TLS 1.3, the caller learns only then that its
     * certificate was rejected.
     */
    static Throwable ofCall(Throwable failure) {
        return isCertificateAlert(failure)
                ? unsent(
                        "the peer rejected this node's certificate (" + reason(failure)
                                + "). Check that tls.certificateFile on this node is valid and issued by a CA in the peer's tls.authoritiesFile",
                        failure)
                : failure;
    }

    /**
     * The failure for a peer whose certificate does not belong to the intended node.
     *
     * @param subject the subject of the peer's certificate
     * @param found the node that the certificate names; null if it is not a node certificate
     */
    static ConnectException ofStranger(String subject, String found, String meant) {
        return unsent(
                (found == null
                                ? "its certificate " + subject
                                        + " is not a node certificate. Use the cluster's CA to issue a certificate"
                                        + " that allows serverAuth and clientAuth and has the node id as its only"
                                        + " common name"
                                : "its certificate belongs to " + found + ", not " + meant
                                        + ". Check that the address is correct and that the certificate's common"
                                        + " name is the node id or tls.nodeCommonName")
                        + ". To authenticate with a shared secret instead, give all nodes the same"
                        + " access.clusterSecretFile",
                null);
    }

    private static ConnectException unsent(String why, Throwable cause) {
        // Names in a certificate are untrusted text.
        ConnectException unsent = new HandshakeException(why.replaceAll("\\p{C}", "?"));
        unsent.initCause(cause);
        return unsent;
    }

    /** A failed TLS handshake. Unlike other failures to connect, it shows that the peer is running. */
    static final class HandshakeException extends ConnectException {
        private static final long serialVersionUID = 1L;

        private HandshakeException(String message) {
            super(message);
        }
    }
}
