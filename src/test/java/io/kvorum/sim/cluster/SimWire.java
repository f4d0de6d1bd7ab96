package io.kvorum.sim.cluster;

import io.kvorum.peer.Wire;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.protocol.TransferCodec;
import io.kvorum.sim.runtime.SimLoop;
import io.kvorum.sim.runtime.SimNetwork;
import io.kvorum.sim.runtime.SimTime;
import io.kvorum.testing.ProxyReply;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.ConnectException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The {@link Wire} of one simulated process: it carries calls to peers over the {@link SimNetwork}. Like an HTTP client, it fails with a
 * timeout if a message is dropped, a refused connection if the peer is down, and a reset if the peer is killed during the call.
 */
final class SimWire implements Wire {
    private static final int PAGES_PER_DISCONNECT = 4;

    private final String from;
    private final SimLoop loop;
    private final SimTime time;
    private final SimNetwork network;
    private final Function<String, SimNode> nodeAt;
    private final WireSpy spy;
    /** The number of responses to transfer requests that had a cursor. */
    private int continuationPages;

    /** Sees every call that arrives and every reply that is sent. */
    interface WireSpy {
        void onCallArrived(String to, Call call);

        void onReplySent(String from, Call call, Reply reply);
    }

    /**
     * Creates the wire of one incarnation.
     *
     * @param from the caller's node id
     * @param nodeAt resolves an address to its node, or to null if there is none
     */
    SimWire(
            String from,
            SimLoop loop,
            SimTime time,
            SimNetwork network,
            Function<String, SimNode> nodeAt,
            WireSpy spy) {
        this.from = from;
        this.loop = loop;
        this.time = time;
        this.network = network;
        this.nodeAt = nodeAt;
        this.spy = spy;
    }

    @Override
    public Future<Reply> call(Call call) {
        Promise<Reply> response = Promise.promise();
        SimTime.Timer timeout = time.schedule(
                TimeUnit.MILLISECONDS.toNanos(call.timeoutMillis()),
                () -> loop.run(() ->
                        response.tryFail(new TimeoutException("no reply within " + call.timeoutMillis() + " ms"))));
        response.future().onComplete(done -> timeout.cancel());
        SimNode node = nodeAt.apply(call.address());
        if (node == null) {
            loop.enqueue(() -> response.tryFail(new ConnectException("nobody was ever at " + call.address())));
            return response.future();
        }
        String to = node.id();
        Call sent = network.rewritten(call.hangUp() == null ? call : withHangUp(call, carryHangUp(call, to, response)));
        network.deliverCall(from, to, call, () -> {
            if (!node.isRunning()) {
                deliverResponse(to, () -> reportUnreachable(response, new ConnectException("Connection refused")));
                return;
            }
            spy.onCallArrived(to, sent);
            node.receive(
                    sent,
                    reply -> {
                        spy.onReplySent(to, sent, reply);
                        deliverResponse(
                                to,
                                injectDisconnect(call)
                                        ? () -> response.tryFail(new IOException("Connection was closed"))
                                        : () -> response.tryComplete(reply));
                    },
                    () -> deliverResponse(
                            to, () -> reportUnreachable(response, new IOException("Connection reset by peer"))));
        });
        return response.future();
    }

    /** Fails the call when its sender hangs up. The result completes when the close arrives, which the network may prevent. */
    private Future<Void> carryHangUp(Call call, String to, Promise<Reply> response) {
        Promise<Void> arrived = Promise.promise();
        call.hangUp()
                .onComplete(now -> loop.enqueue(() -> {
                    if (response.tryFail(new CancellationException("this node stopped waiting"))) {
                        network.deliver(from, to, arrived::tryComplete);
                    }
                }));
        return arrived.future();
    }

    static Call withHangUp(Call call, Future<Void> hangUp) {
        return new Call(
                call.method(),
                call.address(),
                call.path(),
                call.headers(),
                call.contentType(),
                call.body(),
                call.timeoutMillis(),
                hangUp);
    }

    /** Reports a peer that is down. A sidecar's error response hides whether the call was delivered. */
    private void reportUnreachable(Promise<Reply> response, IOException withoutSidecar) {
        if (network.hasSidecars()) {
            response.tryComplete(ProxyReply.NO_UPSTREAM);
        } else {
            response.tryFail(withoutSidecar);
        }
    }

    /**
     * Decides whether to drop the connection instead of delivering a transfer page, because transfers are too short for random faults to
     * hit them often. First pages are spared, so this affects only runs with {@link Tuning#asIfLarge}.
     */
    private boolean injectDisconnect(Call call) {
        return call.path().equals(PeerCalls.TRANSFER.route().path())
                && TransferCodec.decodeRequest(call.body().getBytes()).cursor() != null
                && ++continuationPages % PAGES_PER_DISCONNECT == 0;
    }

    private void deliverResponse(String to, Runnable onArrival) {
        network.deliver(to, from, () -> loop.run(onArrival));
    }
}
