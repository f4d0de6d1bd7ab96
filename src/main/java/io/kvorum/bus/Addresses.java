package io.kvorum.bus;

import java.util.Locale;

/** The event bus addresses of one node. They include its id, because several nodes may share a Vert.x instance. */
public final class Addresses {
    private final String prefix;

    public Addresses(String nodeId) {
        this.prefix = "kvorum." + nodeId + ".";
    }

    /** The internal address of a part of the node, for {@link NodeBus}. It takes only {@link BusMessage} records. */
    String part(NodeBus.Part part) {
        return prefix + part.name().toLowerCase(Locale.ROOT);
    }

    /**
     * The public address of an operation, which takes JSON. The operation is {@code batch} or a
     * {@link io.kvorum.request.Operation#wireName}.
     */
    public String kv(String operation) {
        return prefix + "kv." + operation;
    }
}
