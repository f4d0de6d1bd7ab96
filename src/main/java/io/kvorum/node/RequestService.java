package io.kvorum.node;

import io.kvorum.bus.CoordinatorMessages;
import io.kvorum.bus.HandlerTable;
import io.kvorum.bus.Question;
import io.kvorum.replication.Coordinator;
import io.kvorum.replication.FirstContact;
import io.kvorum.replication.LevelWatch;
import io.kvorum.replication.ReplicationPorts;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListRequest;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * Answers the reads and writes among {@link CoordinatorMessages}. It has no state of its own and is handed all that it shares
 * with others, so that a node may have one on each loop that takes requests.
 */
final class RequestService {
    private final Coordinator coordinator;
    private final FirstContact contact;
    private final LevelWatch levels;
    private final ReplicationPorts ports;
    private final HandlerTable handlers = new HandlerTable("The coordinator of requests")
            .on(CoordinatorMessages.Read.class, this::read)
            .on(CoordinatorMessages.ForwardedRead.class, this::readForwarded)
            .on(CoordinatorMessages.Write.class, this::write);

    /**
     * Wires the service.
     *
     * @param contact lets requests in
     * @param levels says what all members know
     * @param ports the time that requests may take
     */
    RequestService(Coordinator coordinator, FirstContact contact, LevelWatch levels, ReplicationPorts ports) {
        this.ports = ports;
        this.levels = levels;
        this.coordinator = coordinator;
        this.contact = contact;
    }

    <A> Future<A> handle(Question<A> question) {
        return handlers.answer(question);
    }

    /** A request that needs no more than all members know takes no detour. */
    private <T> Future<T> onceKnown(Level level, long deadlineNanos, Supplier<Future<T>> work) {
        return levels.isReached(level)
                ? work.get()
                : levels.reached(level, ports, deadlineNanos).compose(reached -> work.get());
    }

    private Future<ReadAnswer> read(CoordinatorMessages.Read read) {
        contact.requireOpen();
        ReadRequest request = read.request();
        Level needed = request.isLinearizable()
                ? Level.CONDITIONAL_WRITES
                : request.options().level();
        return onceKnown(needed, request.deadlineNanos(), () -> coordinator.read(request));
    }

    private Future<ReadAnswer> readForwarded(CoordinatorMessages.ForwardedRead read) {
        contact.requireOpen();
        return coordinator.readForwarded(read.key(), read.deadlineNanos());
    }

    private Future<WriteAnswer> write(CoordinatorMessages.Write write) {
        contact.requireOpen();
        WriteRequest request = write.request();
        // Who forwards a write has asked already, and may have heard sooner that the level rose.
        Level needed = request.forwarded() ? Level.RELEASED : request.level();
        return onceKnown(
                needed,
                request.deadlineNanos(),
                () -> contact.isOver()
                        ? coordinator.write(request)
                        : contact.acquainted().compose(known -> coordinator.write(request)));
    }

    Future<ListAnswer> list(CoordinatorMessages.ListKeys list) {
        contact.requireOpen();
        ListRequest request = list.request();
        return onceKnown(Level.LISTS_AND_EXPIRY, request.deadlineNanos(), () -> coordinator.list(request));
    }
}
