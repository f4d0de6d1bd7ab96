package io.kvorum.client.connection;

import static io.kvorum.tls.HandshakeFailures.has;

import io.kvorum.client.Credentials;
import io.kvorum.client.KvClientException;
import io.kvorum.client.protocol.Exceptions;
import io.kvorum.client.protocol.Failure;
import io.kvorum.failure.FailureCode;
import io.kvorum.tls.HandshakeFailures;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Explanations of why a TLS handshake failed, and how to fix it. */
public final class HandshakeAdvice {
    /** Matches the message about a wrong host name, for which the JDK has no exception type. */
    private static final Pattern WRONG_NAME = Pattern.compile("No (subject alternative|name matching)");

    private HandshakeAdvice() {}

    /** Whether the failure was caused by TLS. */
    public static boolean failed(Throwable failure) {
        return has(failure, SSLException.class);
    }

    /**
     * Whether the node rejected the client's certificate. With TLS 1.3 the client learns that only after sending its
     * request, but the node has read none of the request.
     */
    public static boolean refusedOurCertificate(Throwable failure) {
        return HandshakeFailures.isCertificateAlert(failure);
    }

    /** Explains a TLS failure, as the end of a sentence about the endpoint. */
    public static String explain(Endpoint endpoint, Throwable failure) {
        if (has(failure, NotSslRecordException.class)) {
            return "the port does not speak TLS. Use http://, or set tls.mode on the node";
        }
        String reason = HandshakeFailures.reason(failure);
        if (has(failure, CertificateExpiredException.class)) {
            return HandshakeFailures.refusal(failure, "was rejected")
                    + ". Renew the node's certificate, or check this machine's clock";
        }
        if (has(failure, CertificateNotYetValidException.class)) {
            return HandshakeFailures.refusal(failure, "was rejected") + ". Check this machine's clock";
        }
        if (WRONG_NAME.matcher(reason).find()) {
            return "the node's certificate is not valid for " + endpoint.host()
                    + ". Use a host name listed in the certificate, or reissue the certificate with this name";
        }
        if (refusedOurCertificate(failure)) {
            return "the node rejected the client certificate. Check that the certificate has not expired, allows"
                    + " clientAuth, and was issued by a CA that the node trusts";
        }
        if (has(failure, CertPathBuilderException.class) || has(failure, CertPathValidatorException.class)) {
            return HandshakeFailures.refusal(failure, "was rejected")
                    + ". Specify the cluster's CA with --cacert, or with KvClientOptions.authorities in Java";
        }
        if (HandshakeFailures.refusedCertificate(failure).isPresent()) {
            return HandshakeFailures.refusal(failure, "was rejected") + ". Replace the node's certificate";
        }
        return "the TLS handshake failed. Check that the port speaks TLS 1.2 or 1.3, or use http://. Cause: " + reason;
    }

    /**
     * Adds advice about client certificates to an authentication failure. The JDK silently withholds a certificate
     * whose authority the node did not ask for, and the node then reports missing credentials.
     */
    public static KvClientException explainRefusal(KvClientException refusal, Credentials credentials) {
        if (refusal.status() != FailureCode.UNAUTHENTICATED.status() || credentials.certificate() == null) {
            return refusal;
        }
        String detail = refusal.detail()
                + ". Client certificates are accepted only over https, and only if issued by a CA in the node's"
                + " tls.authoritiesFile or tls.clientAuthoritiesFile";
        return Exceptions.rejected(new Failure(
                refusal.codeText(),
                refusal.status(),
                detail,
                refusal.requestId().orElse(null),
                null));
    }
}
