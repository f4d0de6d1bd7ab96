package io.kvorum.bus;

import io.vertx.core.Future;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * A router that sends each message over a {@link Bus} to the right part of one node. Several nodes may share the bus.
 * No other class maps messages to addresses, so requests about one key can be routed differently from requests about
 * the node. Callable from any thread that may call the bus.
 */
public final class NodeBus {
    /** The number of the event loop that owns the store. Front loops are numbered from 1. */
    public static final int HOME_LOOP = 0;

    private final Bus bus;
    private final String nodeId;
    private final Map<Part, String> addresses = new EnumMap<>(Part.class);

    /** The parts of a node that handle messages. */
    public enum Part {
        /** Clients' reads and writes: the {@link CoordinatorMessages} that are about one key. */
        REQUESTS,
        /**
         * The other {@link CoordinatorMessages}, which concern the node and its cluster, and the requests of front
         * loops.
         */
        COORDINATOR,
        /** This node's local storage: {@link StorageMessages}. */
        STORAGE
    }

    /** A router for which the home loop handles {@link Part#REQUESTS}. */
    public NodeBus(Bus bus, String nodeId) {
        this(bus, nodeId, HOME_LOOP);
    }

    /**
     * @param loop the loop whose coordinator handles {@link Part#REQUESTS}: {@link #HOME_LOOP}, or the number of a
     *     front loop
     */
    public NodeBus(Bus bus, String nodeId, int loop) {
        this.bus = bus;
        this.nodeId = nodeId;
        Addresses nodeAddresses = new Addresses(nodeId);
        for (Part part : Part.values()) {
            String address = nodeAddresses.part(part.name().toLowerCase(Locale.ROOT));
            addresses.put(part, address + (part == Part.REQUESTS && loop != HOME_LOOP ? "." + loop : ""));
        }
    }

    /** A router on the same bus that sends {@link Part#REQUESTS} to the home loop. */
    public NodeBus toHomeLoop() {
        return new NodeBus(bus, nodeId);
    }

    /**
     * Sends a request to the part of the node that handles it.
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
     * Registers the handler for all requests to a part of the node.
     *
     * @see Bus#serve
     */
    public Bus.Registration serve(Part part, Function<BusMessage<?>, Future<?>> handler) {
        return bus.serve(addresses.get(part), handler);
    }
}
