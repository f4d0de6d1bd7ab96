package io.kvorum.bus;

import io.vertx.core.Future;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;

/**
 * A {@link Bus} to the parts of one node, where several nodes may listen. Nobody else makes an address of what a question
 * concerns, so a question about one key may one day go elsewhere than one about the node. Callable from where the bus is.
 */
public final class NodeBus {
    /** The number of the loop that has the store. Front loops count from 1. */
    public static final int HOME_LOOP = 0;

    private final Bus bus;
    private final String nodeId;
    private final Map<Part, String> addresses = new EnumMap<>(Part.class);

    /** Who answers in a node. */
    public enum Part {
        /** Clients' reads and writes, each of one key: some of {@link CoordinatorMessages}. */
        REQUESTS,
        /** Matters of the node and its cluster: the others of {@link CoordinatorMessages}, and what front loops ask. */
        COORDINATOR,
        /** What this node holds: {@link StorageMessages}. */
        STORAGE
    }

    /** @param nodeId the node's id */
    public NodeBus(Bus bus, String nodeId) {
        this(bus, nodeId, HOME_LOOP);
    }

    /** @param loop whose coordinator answers {@link Part#REQUESTS}: {@link #HOME_LOOP}, or the number of a front loop */
    public NodeBus(Bus bus, String nodeId, int loop) {
        this.bus = bus;
        this.nodeId = nodeId;
        Addresses ofNode = new Addresses(nodeId);
        for (Part part : Part.values()) {
            addresses.put(part, ofNode.part(part) + (part == Part.REQUESTS && loop != HOME_LOOP ? "." + loop : ""));
        }
    }

    /** The same bus, on which the home loop answers {@link Part#REQUESTS}. */
    public NodeBus toHomeLoop() {
        return new NodeBus(bus, nodeId);
    }

    /**
     * Asks the part of the node that can answer.
     *
     * @see Bus#ask
     */
    public <A> Future<A> ask(BusMessage<A> message, long timeoutMillis) {
        return bus.ask(addresses.get(partFor(message)), message, timeoutMillis);
    }

    private static Part partFor(BusMessage<?> message) {
        if (message instanceof StorageMessages) {
            return Part.STORAGE;
        }
        return message instanceof BusMessage.AboutKey ? Part.REQUESTS : Part.COORDINATOR;
    }

    /**
     * Has the handler answer all questions to a part of the node.
     *
     * @see Bus#serve
     */
    public Bus.Registration serve(Part part, Function<BusMessage<?>, Future<?>> handler) {
        return bus.serve(addresses.get(part), handler);
    }
}
