package io.kvorum.bus;

/**
 * One message inside a node. It also says whom it concerns: one key, several keys, or the node. Only {@link NodeBus} makes an
 * address of that.
 *
 * @param <A> the answer, which is complete and never changes: another thread may read it
 */
public sealed interface BusMessage<A> {
    /** Concerns one key. */
    non-sealed interface AboutKey<A> extends BusMessage<A> {
        /** The key. */
        String key();
    }

    /** Concerns several keys. The answer speaks of each of them, in their order. */
    non-sealed interface AboutKeys<A> extends BusMessage<A> {}

    /** Concerns the node as a whole. */
    non-sealed interface AboutNode<A> extends BusMessage<A> {}
}
