package io.kvorum.http.guard;

import io.kvorum.access.Certified;
import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.KvorumConfig;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.gateway.auth.Need;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The rules for whether a certificate from the cluster's CA proves that its holder is a node. The certificate alone is no
 * proof, because many CAs give every service a host name and both usages. Used on one event loop.
 *
 * <ol>
 *   <li>It proves a node that the member list names.
 *   <li>Unless the cluster has a secret, it also proves a node in {@code cluster.peers}, and any node if it has the
 *       name in {@code tls.nodeCommonName}.
 * </ol>
 *
 * <p>The common name identifies the node. Only with {@code tls.nodeCommonName} does the caller choose its id.
 */
final class NodeProof {
    private final AccessControl control;
    /** The common name of a certificate that is valid for any node; null for none. */
    private final String sharedName;

    private final List<String> peers;
    private final Supplier<Topology> topology;

    /** @param topology the current topology; null until the node knows it */
    NodeProof(KvorumConfig config, AccessControl control, Supplier<Topology> topology) {
        this.control = control;
        this.sharedName = config.tls().nodeCommonName();
        this.peers = config.cluster().peers().stream().map(Member::id).toList();
        this.topology = topology;
    }

    /**
     * Which node the holder of the certificate claims to be; null when it names none.
     *
     * @param named the id in the request's header, null without one
     */
    static String claimedId(Certified certified, String named) {
        return named == null ? certified.commonName() : named;
    }

    /** Returns why the certificate does not prove the node with the {@link #claimedId}, or empty if it does. */
    Optional<String> objection(Certified certified, String id) {
        return fault(certified, id).or(() -> isListed(id) ? Optional.empty() : objectionToNewcomer(certified, id));
    }

    /**
     * Whether an unproven caller may be a member that this node has yet to learn of. A node that knows no members reveals
     * nothing but that fact on the routes for nodes.
     */
    boolean mayBeMember(Certified certified, String id, Need need) {
        Topology known = topology.get();
        return need.isForNodesOnly()
                && (known == null || known.equals(Topology.NONE))
                && fault(certified, id).isEmpty();
    }

    private Optional<String> fault(Certified certified, String id) {
        if (!certified.isOfNode() || certified.commonName() == null) {
            return Optional.of("The certificate " + certified.subject() + " is not valid for a node."
                    + " It must be issued by a CA in tls.authoritiesFile, allow serverAuth and clientAuth,"
                    + " and have exactly one common name, matching the node id or tls.nodeCommonName."
                    + " Replace the certificate, or give all nodes the same access.clusterSecretFile");
        }
        return isShared(certified) || id.equals(certified.commonName())
                ? Optional.empty()
                : Optional.of("The calling node's id does not match its certificate, which was issued to "
                        + certified.commonName() + ". Use a certificate with node.id as its common name,"
                        + " or give all nodes the same access.clusterSecretFile");
    }

    private Optional<String> objectionToNewcomer(Certified certified, String id) {
        if (control.asksNewcomersForSecret()) {
            return Optional.of("Joining requires the cluster secret as well as a certificate."
                    + " Set access.clusterSecretFile on the joining node");
        }
        if (isShared(certified) || peers.contains(id)) {
            return Optional.empty();
        }
        Topology known = topology.get();
        boolean isSingle = known != null && known.members().size() == 1;
        return Optional.of("A certificate alone admits no new node. Give all nodes the same access.clusterSecretFile,"
                + " or run \"kvorum cluster join " + id + " HOST:PORT\" as an admin"
                + (isSingle
                        ? ". That command adds no copies of the keys, so run \"kvorum cluster set --n 3 --wait\" once there are three nodes"
                        : ""));
    }

    private boolean isShared(Certified certified) {
        return certified.commonName().equals(sharedName);
    }

    /** A node that has left counts too. {@link MemberAuthorization} limits what it may still do. */
    private boolean isListed(String id) {
        Topology known = topology.get();
        return known != null && known.lastKnown(id).isPresent();
    }
}
