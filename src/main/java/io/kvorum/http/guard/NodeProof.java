package io.kvorum.http.guard;

import io.kvorum.access.Certified;
import io.kvorum.cluster.Topology;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.gateway.auth.Need;
import io.kvorum.http.server.TlsState;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for whether a certificate from the cluster's CA proves that its holder is a node. The extended key usages
 * are no proof, because many tools give clients both serverAuth and clientAuth. Used on one event loop.
 *
 * <ol>
 *   <li>A certificate is a client certificate if its common name belongs to an account, or if it names no host.
 *   <li>Such a certificate still proves a node that the member list has at one of the certificate's hosts. An account
 *       with the same name as a member therefore does not cut that member off.
 *   <li>If the cluster has a secret, no certificate proves a node that is unknown to the member list.
 * </ol>
 *
 * <p>The common name identifies the node. Only with {@code tls.nodeCommonName} does the caller choose its id.
 */
final class NodeProof {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProof.class);

    private final AccessControl control;
    private final String sharedName;
    private final Supplier<Topology> topology;
    /** The members that a warning has already been logged for. */
    private final Set<String> warnedOf = new HashSet<>();

    /**
     * @param sharedName the common name of a certificate that is valid for any node; null for none
     * @param topology the current topology; null until the node knows it
     */
    NodeProof(AccessControl control, String sharedName, Supplier<Topology> topology) {
        this.control = control;
        this.sharedName = sharedName;
        this.topology = topology;
    }

    /**
     * Which node the holder of the certificate claims to be; null when the certificate names none.
     *
     * @param named the id in the request's header, null without one
     */
    String claimedId(Certified certified, String named) {
        boolean isShared = sharedName != null && sharedName.equals(certified.commonName());
        return isShared && named != null ? named : certified.commonName();
    }

    /** Returns why the certificate does not prove the node with the {@link #claimedId}, or empty if it does. */
    Optional<String> objection(Certified certified, String id, TlsState connection, Need need) {
        if (!certified.isOfNode() || id == null) {
            return because(
                    certified,
                    "It must be issued by a CA in tls.authoritiesFile, allow serverAuth and clientAuth,"
                            + " and have exactly one common name, matching the node id or tls.nodeCommonName."
                            + " Replace the certificate, or give all nodes the same access.clusterSecretFile");
        }
        Topology known = topology.get();
        if (need.isForNodesOnly() && (known == null || known.equals(Topology.NONE))) {
            // On these routes, a node that knows no members yet reveals nothing but that fact.
            return Optional.empty();
        }
        if (control.isClientName(certified.commonName())) {
            return isListed(id, connection, known)
                    ? takenAlthoughAccount(id, known)
                    : Optional.of("The certificate " + certified.subject() + " belongs to a current or former"
                            + " client account, so a node cannot use it. To join, use a different node id and a"
                            + " matching certificate");
        }
        if (!certified.hasHosts() && !isListed(id, connection, known)) {
            return because(certified, "It needs a host name or IP address as a subject alternative name");
        }
        return control.asksNewcomersForSecret() && (known == null || !known.knows(id))
                ? Optional.of("Joining requires the cluster secret as well as a certificate."
                        + " Set access.clusterSecretFile on the joining node")
                : Optional.empty();
    }

    private static Optional<String> because(Certified certified, String why) {
        return Optional.of("The certificate " + certified.subject() + " is not valid for a node. " + why);
    }

    private static boolean isListed(String id, TlsState connection, Topology known) {
        return known != null
                && known.entries().stream()
                        .anyMatch(entry -> entry.id().equals(id)
                                && connection.isCertificateFor(entry.member().host()));
    }

    private Optional<String> takenAlthoughAccount(String id, Topology known) {
        if (known.isMember(id) && warnedOf.add(id)) {
            LOG.warn(
                    "Member {} may be a client posing as a node, because the common name in its certificate also"
                            + " belongs to a current or former client account."
                            + " If this member is not one of your nodes, run \"kvorum cluster leave {}\"",
                    id,
                    id);
        }
        return Optional.empty();
    }
}
