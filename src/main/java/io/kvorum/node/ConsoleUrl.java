package io.kvorum.node;

import io.kvorum.config.Address;
import io.kvorum.config.HttpConfig;
import io.kvorum.config.KvorumConfig;
import java.util.Optional;

/** Builds the URL at which a browser finds a node's web console. */
final class ConsoleUrl {
    private ConsoleUrl() {}

    /**
     * Returns the URL, or empty if the node has no console.
     *
     * @param port the port to which the server is actually bound
     */
    static Optional<String> of(KvorumConfig config, int port) {
        HttpConfig http = config.http();
        if (!http.listens() || !http.console()) {
            return Optional.empty();
        }
        // A node on a wildcard address often runs in a container, and advertises a name that only other containers can
        // resolve.
        String address = Address.isWildcard(http.host()) ? "localhost:" + port : http.advertisedAddress(port);
        return Optional.of((config.tls().isOn() ? "https" : "http") + "://" + address + "/console/");
    }
}
