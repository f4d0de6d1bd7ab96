package io.kvorum.node;

import io.kvorum.access.Audit;
import io.kvorum.cluster.Topology;
import io.kvorum.config.AccessConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.TlsMode;
import io.kvorum.gateway.auth.AccessControl;
import io.vertx.core.json.JsonObject;
import java.util.Objects;

/** What a node asks of its access settings before it starts, and what it tells the audit trail of all its settings. */
final class StartingAccess {
    private StartingAccess() {}

    /** To be asked once the accounts are read, before the node listens. */
    static void requireShut(KvorumConfig config, AccessControl access) {
        if (config.access().refuseOpen() && config.http().listensBeyondLoopback() && !access.refusesAnonymous()) {
            throw new IllegalArgumentException("access.refuseOpen is true, but anonymous access is enabled on "
                    + config.http().host() + ". "
                    + (config.access().required()
                            ? AccessConfig.HOW_TO_CLOSE
                            : "Remove access.required=false from the configuration."));
        }
    }

    /**
     * A node that would refuse all other members is better off not starting.
     *
     * @param known the members that the disk remembers, null for none
     */
    static void requireProof(KvorumConfig config, AccessControl access, Topology known) {
        boolean hasOthers = !config.cluster().peers().isEmpty()
                || config.cluster().join() != null
                || (known != null && known.members().size() > 1);
        boolean asksProof = config.tls().mode() == TlsMode.REQUIRED
                || (config.namesAccounts() && config.access().required());
        if (hasOthers && asksProof && !access.hasAuthority() && access.signatures() == null) {
            throw new IllegalArgumentException(
                    "Authentication between nodes is required when you use accounts or tls.mode=required."
                            + " Without it, anyone could pose as a member. Set up TLS with tls.authoritiesFile on all nodes, or"
                            + " give them the same access.clusterSecretFile. To generate a secret, run \"openssl rand -hex 32\"");
        }
    }

    /** Settings change only with a start, so each start says who made it, and with what other than the defaults. */
    static void audit(KvorumConfig config) {
        JsonObject changed = differing(config.toJson(), KvorumConfig.defaults().toJson());
        Audit.event("settings", "by", System.getProperty("user.name"), "settings", changed.encode());
    }

    private static JsonObject differing(JsonObject settings, JsonObject defaults) {
        JsonObject differing = new JsonObject();
        for (String name : settings.fieldNames()) {
            Object value = settings.getValue(name);
            if (!Objects.equals(value, defaults.getValue(name))) {
                differing.put(
                        name,
                        value instanceof JsonObject section ? differing(section, defaults.getJsonObject(name)) : value);
            }
        }
        return differing;
    }
}
