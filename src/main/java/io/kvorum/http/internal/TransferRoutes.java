package io.kvorum.http.internal;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.StorageMessages.GetPromiseBound;
import io.kvorum.bus.StorageMessages.NextSlice;
import io.kvorum.bus.StorageMessages.OnlySlice;
import io.kvorum.bus.StorageMessages.Slice;
import io.kvorum.bus.StorageMessages.SliceOrSize;
import io.kvorum.cluster.Incarnation;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.JsonBodies;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.replication.transfer.TransferCursors;
import io.kvorum.replication.transfer.TransferOffer;
import io.kvorum.replication.transfer.TransferPage;
import io.kvorum.replication.transfer.TransferRequest;
import io.kvorum.replication.transfer.TransferScan;
import io.kvorum.replication.trust.Duty;
import io.kvorum.request.RequestRules;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.KeysAfter;
import io.kvorum.ring.RangeKeys;
import io.kvorum.version.Level;
import io.vertx.core.Future;
import java.util.function.Predicate;

/** The route {@code /internal/transfer}, which serves the key ranges that another node takes over. */
final class TransferRoutes {
    private final NodeBus bus;
    private final KvorumConfig config;
    private final PeerGate gate;
    private final ReadGate readGate;

    /** @param readGate tells which data this node is certain to hold */
    TransferRoutes(NodeBus bus, KvorumConfig config, PeerGate gate, ReadGate readGate) {
        this.bus = bus;
        this.config = config;
        this.gate = gate;
        this.readGate = readGate;
    }

    /** Serves one page, which ends with the cursor for the next; see {@link TransferCodec}. */
    Future<Answer> next(Exchange exchange) {
        long deadline = gate.accept(exchange, true);
        return JsonBodies.read(exchange, PeerCalls.TRANSFER.route(), config, deadline)
                .map(TransferCodec::decodeRequest)
                .compose(asked ->
                        gate.syncWithCaller(exchange, deadline).compose(ready -> next(exchange, asked, deadline)));
    }

    private TransferCursors cursors(TransferRequest request) {
        TransferPage.State state = readGate.stateSince(request.since());
        boolean isTooNew = state == TransferPage.State.GAINING && !gate.uses(Level.INDEPENDENT_RANGES);
        return new TransferCursors(
                Incarnation.parse(gate.incarnation()).mark(), isTooNew ? TransferPage.State.RECEIVING : state);
    }

    private Answer page(
            Exchange exchange, TransferRequest request, TransferCursors cursors, Slice slice, long promised) {
        if (!cursors.equals(cursors(request))) {
            throw TransferCursors.outdated();
        }
        // Send the current member list. With the list from before the call, the caller would conclude that this node is
        // behind.
        gate.addTopologyHeaders(exchange);
        Slice page = new Slice(
                slice.lines(), slice.digests(), cursors.of(slice.cursor()), slice.total(), slice.unreadable());
        return Answer.lines(TransferCodec.encodePage(page, cursors.state(), promised));
    }

    private Future<Answer> next(Exchange exchange, TransferCodec.Asked asked, long deadline) {
        if (!readGate.allows(Duty.HAND_OVER)) {
            throw new KvorumException(
                    FailureCode.NOT_READY,
                    "The source node has just started and has not yet confirmed that its data is complete");
        }
        long wait = exchange.busTimeoutMillis(deadline);
        Future<Long> bound = asked.cursor() == null ? ask(new GetPromiseBound(), wait) : Future.succeededFuture(0L);
        TransferCursors cursors = cursors(asked.request());
        return bound.compose(promised -> scan(exchange, asked, cursors, promised, wait));
    }

    private Future<Answer> scan(
            Exchange exchange, TransferCodec.Asked asked, TransferCursors cursors, long promised, long wait) {
        TransferRequest request = asked.request();
        Predicate<String> wanted = asked.cursor() == null ? wanted(request) : null;
        if (request.scan().equals(TransferScan.OFFER) && gate.uses(Level.INDEPENDENT_RANGES)) {
            return ask(new OnlySlice(wanted), wait)
                    .map(only -> only.slice() == null
                            ? offer(exchange, cursors, only, promised)
                            : page(exchange, request, cursors, only.slice(), promised));
        }
        return ask(new NextSlice(wanted, 0, false, cursors.placeOf(asked.cursor())), wait)
                .map(slice -> page(exchange, request, cursors, slice, promised));
    }

    private <A> Future<A> ask(BusMessage<A> message, long waitMillis) {
        return bus.ask(message, waitMillis)
                .recover(failure -> Future.failedFuture(RequestRules.asReadFailure(failure)));
    }

    private Predicate<String> wanted(TransferRequest request) {
        KeyRanges ranges = request.ranges(gate::rangesOf);
        TransferScan scan = request.scan();
        if (scan.equals(TransferScan.BY_INDEX)) {
            return new RangeKeys(ranges, key -> true);
        }
        return scan.afterKey() == null ? ranges::contains : new KeysAfter(scan.afterKey(), ranges::contains);
    }

    private Answer offer(Exchange exchange, TransferCursors cursors, SliceOrSize size, long promised) {
        gate.addTopologyHeaders(exchange);
        return Answer.lines(TransferCodec.encodeOffer(
                new TransferOffer(cursors.incarnation(), cursors.state(), size.records(), size.inKeyOrder()),
                promised));
    }
}
