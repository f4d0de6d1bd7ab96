package io.kvorum.bus;

import io.kvorum.config.KvorumConfig;
import io.kvorum.request.RequestRules;

/** Builds the {@link RequestRules} for client requests from the limits in a node's configuration. */
public final class ConfiguredRules {
    private ConfiguredRules() {}

    public static RequestRules of(KvorumConfig config) {
        return new RequestRules(
                config.limits().keyBytes(),
                config.limits().valueBytes(),
                config.quorum().timeoutMs(),
                config.quorum().maxTimeoutMs());
    }
}
