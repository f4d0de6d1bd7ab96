package io.kvorum.node;

import io.kvorum.access.Audit;
import io.kvorum.cluster.Topology;
import io.kvorum.config.AccessConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.config.TlsMode;
import io.kvorum.gateway.auth.AccessControl;
import io.kvorum.node.state.SecuredMark;
import io.kvorum.port.Disk;
import io.kvorum.runtime.ApplicationJson;
import io.kvorum.runtime.PlainJson;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;

/** The startup checks of a node's access settings, and the audit entry for its configuration. */
public final class StartingAccess {
    private StartingAccess() {}

    /** Enforces {@code access.refuseOpen}. Call this after the accounts are read and before the node listens. */
    static void requireShut(KvorumConfig config, AccessControl access) {
        openRefusal(config, access.hasAccounts()).ifPresent(why -> {
            throw new IllegalArgumentException(why);
        });
    }

    /** Why {@code access.refuseOpen} keeps the node from starting; empty if it does not. */
    public static Optional<String> openRefusal(KvorumConfig config, boolean hasAccounts) {
        AccessConfig access = config.access();
        if (!access.refuseOpen() || !config.http().listensBeyondLoopback() || (hasAccounts && access.required())) {
            return Optional.empty();
        }
        return Optional.of("http.host is " + config.http().host()
                + " and anonymous access is on, so anyone who can reach the node could read and change everything. "
                + (hasAccounts ? "To require authentication, remove access.required=false." : AccessConfig.HOW_TO_CLOSE)
                + " To allow anonymous access on a trusted network, set access.refuseOpen=false"
                + " (KVORUM_ACCESS_REFUSE_OPEN=false).");
    }

    /** Refuses to start without accounts if the node has required them before. Call this before the node listens. */
    static void requireAccountsIfSecured(KvorumConfig config, AccessControl access, Disk disk) throws IOException {
        if (config.access().required() && !access.hasAccounts() && SecuredMark.exists(disk)) {
            throw new IllegalArgumentException("This node has required accounts before, but "
                    + (config.namesAccounts()
                            ? "access.accountsFile now contains none"
                            : "neither access.accountsFile nor jwt.keysFile is set")
                    + ", so anyone could read and change the cluster's data. Restore the accounts."
                    + " To turn authentication off, start once with access.required=false");
        }
    }

    /**
     * Records whether the node requires accounts, now or when it gets its first. Call this after the other checks, so that
     * settings which they refuse leave no trace.
     */
    static void recordSecured(KvorumConfig config, AccessControl access, Disk disk) throws IOException {
        if (config.access().required()) {
            access.onceItHasAccounts(() -> SecuredMark.write(disk));
        } else {
            SecuredMark.clear(disk);
        }
    }

    /**
     * Refuses to start if the other members must authenticate but have no way to, since the node would then reject them
     * all.
     *
     * @param known the member list on disk, or null if there is none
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

    /**
     * Audits which user started the node, and which settings differ from the defaults. Settings take effect at startup,
     * so this records their changes.
     */
    static void audit(KvorumConfig config) {
        JsonObject changed = differing(config.toJson(), KvorumConfig.defaults().toJson());
        Audit.event("settings", "by", System.getProperty("user.name"), "settings", PlainJson.text(changed));
        // Vert.x Auth would otherwise load the mapper on an event loop, for the first JWT.
        ApplicationJson.load();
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
