package io.kvorum.config;

import io.kvorum.storage.FsyncPolicy;
import java.util.ArrayList;
import java.util.List;

/** Finds settings that are valid but risky. Each warning says what may happen and how to avoid it. */
final class ConfigWarnings {
    /** How long clients and nodes keep an idle connection. */
    private static final int POOLED_MILLIS = 20_000;

    private ConfigWarnings() {}

    static List<String> of(KvorumConfig config) {
        List<String> warnings = new ArrayList<>();
        access(config, warnings);
        network(config.http(), config.cluster(), warnings);
        warnings.addAll(ofReplicas(config.quorum(), config.cluster()));
        timeouts(config.quorum(), warnings);
        durability(config.wal(), warnings);
        warnings.addAll(LikelyTypos.of(config));
        warnings.addAll(IneffectiveSettings.of(config));
        return List.copyOf(warnings);
    }

    private static void access(KvorumConfig config, List<String> warnings) {
        HttpConfig http = config.http();
        if (http.listensBeyondLoopback()
                && config.namesAccounts()
                && !config.tls().isOn()) {
            warnings.add("tls.mode is off and http.host is " + http.host()
                    + ": anyone on the network can intercept tokens and values. Set tls.mode, tls.certificateFile"
                    + " and tls.keyFile.");
        }
        if (!config.access().required()) {
            warnings.add("access.required is false: anonymous requests can still read and change everything. Remove"
                    + " the setting once the metric kvorum_access_anonymous_total stops growing.");
        }
    }

    private static void network(HttpConfig http, ClusterConfig cluster, List<String> warnings) {
        if (!http.listens()) {
            return;
        }

        if (Address.isWildcard(http.host()) && http.advertised() == null) {
            warnings.add("http.host is " + http.host()
                    + " and http.advertised is not set: joining nodes will not be able to connect to this node. Set"
                    + " http.advertised to a host:port that other nodes can reach.");
        }
        if (http.idleTimeoutMs() <= POOLED_MILLIS) {
            warnings.add("http.idleTimeoutMs is " + http.idleTimeoutMs()
                    + ", but clients and peers keep idle connections for " + POOLED_MILLIS
                    + " ms. If this node closes a connection just as a write is sent, the sender cannot tell whether"
                    + " the write was applied. Increase http.idleTimeoutMs above " + POOLED_MILLIS + ".");
        }
        if (http.port() == 0 && http.advertised() == null && !cluster.peers().isEmpty()) {
            warnings.add("http.port is 0: the port changes at each start, so peers cannot find this node. Use"
                    + " a fixed port, or set http.advertised.");
        }
    }

    static List<String> ofReplicas(QuorumConfig quorum, ClusterConfig cluster) {
        List<String> warnings = new ArrayList<>();
        if (!quorum.strict()) {
            warnings.add("quorum.w (" + quorum.w() + ") + quorum.r (" + quorum.r() + ") is not greater than quorum.n ("
                    + quorum.n() + "): a read may miss an acknowledged write. Increase w or r.");
        }
        if (quorum.n() == 1 && (!cluster.peers().isEmpty() || cluster.join() != null)) {
            warnings.add("quorum.n is 1 in a multi-node cluster, so each key has only one copy and is"
                    + " lost if its node's disk fails. Run \"kvorum cluster set --n 3\", and remove quorum.n"
                    + " from the configuration.");
        }
        int members = cluster.peers().size() + 1;
        // A joining node learns the members only later.
        if (members < quorum.n() && cluster.join() == null) {
            String reach = Math.max(quorum.w(), quorum.r()) > members
                    ? "requests with a quorum greater than " + members + " will fail until more nodes join."
                    : "each key has fewer than quorum.n copies until more nodes join.";
            warnings.add("quorum.n is " + quorum.n() + ", but only " + members
                    + (members == 1 ? " member is" : " members are") + " configured: " + reach);
        }
        return List.copyOf(warnings);
    }

    private static void timeouts(QuorumConfig quorum, List<String> warnings) {
        if (quorum.peerTimeoutMs() > quorum.timeoutMs()) {
            warnings.add("quorum.peerTimeoutMs (" + quorum.peerTimeoutMs() + ") is greater than quorum.timeoutMs ("
                    + quorum.timeoutMs() + "): requests will time out before a slow peer is considered failed.");
        }
    }

    private static void durability(WalConfig wal, List<String> warnings) {
        if (wal.fsync() == FsyncPolicy.INTERVAL) {
            warnings.add("wal.fsync is \"interval\": a machine crash may lose the writes acknowledged in the last "
                    + wal.fsyncIntervalMs() + " ms.");
        } else if (wal.fsync() == FsyncPolicy.NEVER) {
            warnings.add("wal.fsync is \"never\": a machine crash may lose any number of acknowledged writes.");
        }
    }
}
