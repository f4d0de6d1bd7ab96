package io.kvorum.bus;

/**
 * A request from one part of a node to another. Its subtype states its scope: one key, several keys, or the node. Only
 * {@link NodeBus} turns that scope into an address.
 *
 * @param <A> the response, which must be complete and never change, because another thread may read it
 */
public sealed interface BusMessage<A> {
    /** A request about one key. */
    non-sealed interface AboutKey<A> extends BusMessage<A> {
        String key();
    }

    /** A request about several keys. The response covers each of them, in request order. */
    non-sealed interface AboutKeys<A> extends BusMessage<A> {}

    /** A request about the node as a whole. */
    non-sealed interface AboutNode<A> extends BusMessage<A> {}
}
