package io.kvorum.tls;

import io.kvorum.access.Certified;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Whose word counts: that of the cluster's authorities for nodes and clients, that of the others for clients only. */
final class Authorities {
    private final List<X509Certificate> ofCluster;
    private final List<X509Certificate> ofClients;
    private final Set<PublicKey> neverForNodes = new HashSet<>();
    private final List<X509Certificate> expired;
    private final Trust nodes;
    private final Trust callers;

    /** Either list may be empty. */
    Authorities(List<X509Certificate> ofCluster, List<X509Certificate> ofClients, Instant now) {
        this.ofCluster = ofCluster;
        this.ofClients = ofClients;
        ofClients.forEach(authority -> neverForNodes.add(authority.getPublicKey()));
        ofCluster.forEach(authority -> neverForNodes.remove(authority.getPublicKey()));
        this.expired = expiredAt(now);
        this.nodes = ofCluster.isEmpty() ? Trust.ofJdk() : Trust.of(ofCluster, expired);
        this.callers = Trust.of(all().toList(), expired);
    }

    private Stream<X509Certificate> all() {
        return Stream.concat(ofCluster.stream(), ofClients.stream());
    }

    private List<X509Certificate> expiredAt(Instant now) {
        return all().filter(authority -> now.isAfter(Certificates.end(authority)))
                .toList();
    }

    /** Whether the same authorities are expired as when this was made. */
    boolean isCurrent(Instant now) {
        return expired.equals(expiredAt(now));
    }

    List<X509Certificate> ofCluster() {
        return ofCluster;
    }

    List<X509Certificate> ofClients() {
        return ofClients;
    }

    /** Checks the nodes that are called: by the JDK's authorities when the cluster has none. */
    Trust forNodes() {
        return nodes;
    }

    /** Checks whoever calls; empty without any authority. */
    Optional<Trust> forCallers() {
        return ofCluster.isEmpty() && ofClients.isEmpty() ? Optional.empty() : Optional.of(callers);
    }

    /** Null when nobody vouches for the chain now. */
    Certified certified(List<X509Certificate> chain) {
        if (chain.isEmpty()) {
            return null;
        }
        X509Certificate own = chain.get(0);
        boolean isOfNode = Certificates.hasUsageOfNode(own) && isOfCluster(chain);
        return isOfNode || refusalOfCaller(chain).isEmpty()
                ? new Certified(
                        Certificates.subject(own),
                        Certificates.commonName(own),
                        isOfNode,
                        Certificates.hasHosts(own),
                        Certificates.end(own).toEpochMilli())
                : null;
    }

    /** Why nobody vouches for a caller's chain; empty when somebody does. */
    Optional<String> refusalOfCaller(List<X509Certificate> chain) {
        return callers.refusalOfClient(chain);
    }

    /** The cluster's authority may have signed that of the clients. A way through that one makes no node. */
    boolean isOfCluster(List<X509Certificate> chain) {
        return !ofCluster.isEmpty()
                && !neverForNodes.contains(chain.get(0).getPublicKey())
                && nodes.refusalOfClient(chain.stream()
                                .filter(link -> !neverForNodes.contains(link.getPublicKey()))
                                .toList())
                        .isEmpty();
    }
}
