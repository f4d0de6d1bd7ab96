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

/** The trusted certificate authorities (CAs). The cluster's CAs authenticate nodes and clients, and the others only clients. */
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

    /** Whether the set of expired CAs is the same as when this instance was created. */
    boolean isCurrent(Instant now) {
        return expired.equals(expiredAt(now));
    }

    List<X509Certificate> ofCluster() {
        return ofCluster;
    }

    List<X509Certificate> ofClients() {
        return ofClients;
    }

    /** Verifies the nodes that this node calls. Uses the JDK's CAs if the cluster has none. */
    Trust forNodes() {
        return nodes;
    }

    /** Verifies callers' certificates; empty if no CA is configured. */
    Optional<Trust> forCallers() {
        return ofCluster.isEmpty() && ofClients.isEmpty() ? Optional.empty() : Optional.of(callers);
    }

    /** The identity in a caller's chain, or null if the chain is empty or not currently trusted. */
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
                        Certificates.end(own).toEpochMilli())
                : null;
    }

    /** Why a caller's chain is not trusted; empty if it is. */
    Optional<String> refusalOfCaller(List<X509Certificate> chain) {
        return callers.refusalOfClient(chain);
    }

    /** Whether the chain leads to a cluster CA. A path through a client CA does not count, even if the cluster's CA signed that CA. */
    boolean isOfCluster(List<X509Certificate> chain) {
        return !ofCluster.isEmpty()
                && !neverForNodes.contains(chain.get(0).getPublicKey())
                && nodes.refusalOfClient(chain.stream()
                                .filter(link -> !neverForNodes.contains(link.getPublicKey()))
                                .toList())
                        .isEmpty();
    }
}
