package io.kvorum.tls;

import io.kvorum.access.Certified;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Whose word counts: that of the cluster's authorities for nodes and clients, that of the others for clients only. */
final class Authorities {
    private final List<X509Certificate> ofCluster;
    private final List<X509Certificate> ofClients;
    private final Set<PublicKey> neverForNodes = new HashSet<>();
    private final X509TrustManager nodes;
    private final X509TrustManager callers;

    /** Either list may be empty. */
    Authorities(List<X509Certificate> ofCluster, List<X509Certificate> ofClients) {
        this.ofCluster = ofCluster;
        this.ofClients = ofClients;
        ofClients.forEach(authority -> neverForNodes.add(authority.getPublicKey()));
        ofCluster.forEach(authority -> neverForNodes.remove(authority.getPublicKey()));
        this.nodes = trusting(ofCluster);
        this.callers =
                trusting(Stream.concat(ofCluster.stream(), ofClients.stream()).toList());
    }

    private static X509TrustManager trusting(List<X509Certificate> authorities) {
        if (authorities.isEmpty()) {
            return null;
        }
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
            managers.init(store);
            return (X509TrustManager) managers.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("This Java cannot check certificates", e);
        }
    }

    List<X509Certificate> ofCluster() {
        return ofCluster;
    }

    List<X509Certificate> ofClients() {
        return ofClients;
    }

    /** Checks the nodes that are called; empty without authorities of the cluster. */
    Optional<X509TrustManager> forNodes() {
        return Optional.ofNullable(nodes);
    }

    /** Checks whoever calls; empty without any authority. */
    Optional<X509TrustManager> forCallers() {
        return Optional.ofNullable(callers);
    }

    /** Null when nobody vouches for the chain now. */
    Certified certified(List<X509Certificate> chain) {
        if (chain.isEmpty()) {
            return null;
        }
        X509Certificate own = chain.get(0);
        boolean isOfNode = Certificates.hasUsageOfNode(own) && isOfCluster(chain);
        return isOfNode || vouches(callers, chain)
                ? new Certified(
                        Certificates.commonName(own),
                        isOfNode,
                        Certificates.end(own).toEpochMilli())
                : null;
    }

    /** The cluster's authority may have signed that of the clients. A way through that one makes no node. */
    boolean isOfCluster(List<X509Certificate> chain) {
        return !neverForNodes.contains(chain.get(0).getPublicKey())
                && vouches(
                        nodes,
                        chain.stream()
                                .filter(link -> !neverForNodes.contains(link.getPublicKey()))
                                .toList());
    }

    private static boolean vouches(X509TrustManager trust, List<X509Certificate> chain) {
        if (trust == null) {
            return false;
        }
        try {
            trust.checkClientTrusted(
                    chain.toArray(X509Certificate[]::new),
                    chain.get(0).getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }
}
