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

/** What a certificate says, whoever vouches for it. */
public final class Certificates {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
    private static final Integer DNS_NAME = 2;
    private static final Integer IP_ADDRESS = 7;

    private Certificates() {}

    /** What the other side of a connection showed, its own certificate first; empty when it showed none. */
    public static List<X509Certificate> ofPeer(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /** Null when the subject has none, or several. */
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

    /** Both usages must stand in it: one that names none is good for anything, and clients' are often made like that. */
    static boolean hasUsageOfNode(X509Certificate certificate) {
        try {
            List<String> usage = certificate.getExtendedKeyUsage();
            return usage != null && usage.contains(SERVER_AUTH) && usage.contains(CLIENT_AUTH);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    /** One that names no usage is good for a server too. */
    static boolean hasUsageOfServer(X509Certificate certificate) {
        try {
            List<String> usage = certificate.getExtendedKeyUsage();
            return usage == null || usage.contains(SERVER_AUTH);
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }

    /** Whether a host is among its alternative names. */
    static boolean hasHosts(X509Certificate certificate) {
        return alternativeNames(certificate)
                .anyMatch(name -> (DNS_NAME.equals(name.get(0)) || IP_ADDRESS.equals(name.get(0)))
                        && !name.get(1).toString().isBlank());
    }

    /** Whether the host is among its alternative names. */
    static boolean names(X509Certificate certificate, String host) {
        return alternativeNames(certificate)
                .anyMatch(name -> means(name.get(0), name.get(1).toString(), host));
    }

    /** Whether a node that calls this host takes the certificate: without a DNS name in it, the JDK goes by the common name. */
    public static boolean isFor(X509Certificate certificate, String host) {
        return names(certificate, host)
                || (alternativeNames(certificate).noneMatch(name -> DNS_NAME.equals(name.get(0)))
                        && host.equalsIgnoreCase(commonName(certificate)));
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

    /** By the signature, for two authorities may have one name. */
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

    /** For the log, on one line. */
    static String describe(X509Certificate certificate) {
        return subject(certificate) + " (serial "
                + certificate.getSerialNumber().toString(16) + ")";
    }

    /** For messages, on one line. */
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
