package io.kvorum.tls;

import io.kvorum.config.HttpConfig;
import io.kvorum.config.KvorumConfig;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Predicts why others would reject this node's certificate, based on the node's own settings and CAs. */
final class CertificateFaults {
    /** The faults by kind. Two certificates that fail in the same way have the same kind of fault. */
    private final Map<String, String> faults = new LinkedHashMap<>();

    /** The faults that do not matter when the nodes share a secret. */
    private final List<String> avoidable = new ArrayList<>();

    CertificateFaults(KvorumConfig config, CertifiedKey identity, Authorities authorities) {
        X509Certificate own = identity.certificate();
        hosts(config).forEach((host, setting) -> {
            if (!Certificates.names(own, host)) {
                faults.put(
                        "host " + host, "its subject alternative names do not include " + host + " (" + setting + ")");
            }
        });
        boolean hasSecret = config.access().clusterSecretFile() != null;
        boolean hasAuthority = !authorities.ofCluster().isEmpty();
        if (hasAuthority && !hasSecret) {
            findFaultsOfMember(config, identity, authorities);
        }
        if (!Certificates.hasUsageOfServer(own)) {
            faults.put("serverAuth", "its extended key usage does not include serverAuth");
        } else if (hasAuthority || hasSecret) {
            String trusted = "any CA in " + (hasAuthority ? "tls.authoritiesFile" : "the JDK's trust store");
            authorities
                    .forNodes()
                    .refusalOfServer(identity.chain(), trusted)
                    .ifPresent(why -> faults.put("chain", why));
        }
    }

    /** The hosts that the certificate must cover, each with the setting that names it. A wildcard address is skipped. */
    private static Map<String, String> hosts(KvorumConfig config) {
        Map<String, String> hosts = new LinkedHashMap<>();
        String address = config.http().advertisedAddress(HttpConfig.NO_PORT);
        String advertised = address.substring(0, address.lastIndexOf(':'));
        if (!advertised.matches("[\\[0.:\\]]+")) {
            hosts.put(advertised, "http.advertised");
        }
        config.cluster().peers().stream()
                .filter(peer -> peer.id().equals(config.node().id()))
                .forEach(self -> hosts.putIfAbsent(self.host(), "cluster.peers"));
        return hosts;
    }

    private void findFaultsOfMember(KvorumConfig config, CertifiedKey identity, Authorities authorities) {
        String node = config.node().id();
        String shared = config.tls().nodeCommonName();
        String name = Certificates.commonName(identity.certificate());
        if (name == null || !(name.equals(node) || name.equals(shared))) {
            String mismatch = shared == null
                    ? "is not " + node + " (node.id)"
                    : "matches neither node.id (" + node + ") nor tls.nodeCommonName (" + shared + ")";
            faults.put("name", "its common name " + mismatch);
            avoidable.add(faults.get("name"));
        }
        if (!Certificates.hasUsageOfNode(identity.certificate())) {
            faults.put("usage", "its extended key usage does not include both serverAuth and clientAuth");
            avoidable.add(faults.get("usage"));
        } else if (!authorities.isOfCluster(identity.chain())) {
            faults.put("chain", "its CA is in tls.clientAuthoritiesFile instead of tls.authoritiesFile");
        }
    }

    /** Lists some of the faults, followed once by the remedy. */
    String describe(List<String> some) {
        String remedy = avoidable.containsAll(some)
                ? ". Reissue the certificate, or authenticate all nodes with access.clusterSecretFile instead"
                : ". Reissue the certificate";
        int last = some.size() - 1;
        String list = last < 2
                ? String.join(", and ", some)
                : String.join(", ", some.subList(0, last)) + ", and " + some.get(last);
        return list + (some.stream().anyMatch(avoidable::contains) ? remedy : "");
    }

    List<String> all() {
        return List.copyOf(faults.values());
    }

    /** The faults of a kind that the other certificate does not have. */
    List<String> beyond(CertificateFaults other) {
        return faults.entrySet().stream()
                .filter(fault -> !other.faults.containsKey(fault.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
