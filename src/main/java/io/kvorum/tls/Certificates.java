package io.kvorum.tls;

import io.netty.util.NetUtil;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.NamingException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;

/** Reads the fields of a certificate, without checking whether it is trusted. */
public final class Certificates {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final Integer DNS_NAME = 2;
    private static final Integer IP_ADDRESS = 7;

    private Certificates() {}

    /** The chain that the peer presented, starting with its own certificate; empty if it presented none. */
    public static List<X509Certificate> ofPeer(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** The subject's common name, or null if it has none or several. */
    static String commonName(X509Certificate certificate) {
        List<Object> names = new ArrayList<>();
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                var values = part.toAttributes().get("CN");
                if (values != null) {
                    names.addAll(Collections.list(values.getAll()));
                }
            }
        } catch (NamingException unreadable) {
            return null;
        }
        return names.size() == 1 && names.get(0) instanceof String name ? name : null;
    }

    /**
     * Whether the certificate lists both serverAuth and clientAuth. Listing no usage is not enough: that permits everything, and is common
     * in client certificates.
     */
    static boolean hasUsageOfNode(X509Certificate certificate) {
        try {
            List<String> usage = certificate.getExtendedKeyUsage();
            return usage != null && usage.contains(SERVER_AUTH) && usage.contains(CLIENT_AUTH);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    /** Whether the certificate permits serverAuth, as one without any extended key usage does. */
    static boolean hasUsageOfServer(X509Certificate certificate) {
        try {
            List<String> usage = certificate.getExtendedKeyUsage();
            return usage == null || usage.contains(SERVER_AUTH);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    /** Whether a subject alternative name matches the host. */
    static boolean names(X509Certificate certificate, String host) {
        return alternativeNames(certificate)
                .anyMatch(name -> means(name.get(0), name.get(1).toString(), host));
    }

    private static Stream<List<?>> alternativeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null ? Stream.empty() : names.stream();
        } catch (CertificateParsingException unreadable) {
            return Stream.empty();
        }
    }

    private static boolean means(Object kind, String name, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return IP_ADDRESS.equals(kind) && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
        }
        String bare = host.replaceFirst("\\.$", "");
        return DNS_NAME.equals(kind)
                && (name.equalsIgnoreCase(bare) || name.equalsIgnoreCase(bare.replaceFirst("^[^.]+\\.", "*.")));
    }

    /** Checks the signature as well as the issuer, because two CAs may have the same name. */
    static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
        if (!certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    static Instant beginning(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    /** The subject and serial number on one line, for the log. */
    static String describe(X509Certificate certificate) {
        return subject(certificate) + " (serial "
                + certificate.getSerialNumber().toString(16) + ")";
    }

    /** The subject on one line, for messages. */
    public static String subject(X509Certificate certificate) {
        return printable(certificate.getSubjectX500Principal());
    }

    static String issuer(X509Certificate certificate) {
        return printable(certificate.getIssuerX500Principal());
    }

    private static String printable(X500Principal principal) {
        String name = principal.getName();
        return name.isEmpty() ? "\"\"" : name.replaceAll("\\p{C}", "?");
    }
}
