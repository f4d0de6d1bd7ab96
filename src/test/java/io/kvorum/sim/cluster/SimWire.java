package io.kvorum.sim.cluster;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The {@link Wire} of one simulated process: it carries calls to peers over the {@link SimNetwork}. Like an HTTP client, it fails with a
 * timeout if a message is dropped, a refused connection if the peer is down, and a reset if the peer is killed during the call.
 */
final class SimWire implements Wire {
    private static final int PAGES_PER_CUT = 4;

    private final String from;
    private final SimBuild build;
    private final SimLoop loop;
    private final SimTime time;
    private final SimNetwork network;
    private final Function<String, SimNode> nodeAt;
    private final WireSpy spy;
    /** The number of responses to transfer requests that had a cursor. */
    private int laterPages;

    /** Sees every call that arrives and every reply that is sent. */
    interface WireSpy {
        void arrived(String to, Call call);

        void replied(String from, Call call, Reply reply);
    }

    /**
     * Creates the wire of one incarnation.
     *
     * @param from the caller's node id
     * @param build the caller's build
     * @param nodeAt resolves an address to its node, or to null if there is none
     */
    SimWire(
            String from,
            SimBuild build,
            SimLoop loop,
            SimTime time,
            SimNetwork network,
            Function<String, SimNode> nodeAt,
            WireSpy spy) {
        this.from = from;
        this.build = build;
        this.loop = loop;
        this.time = time;
        this.network = network;
        this.nodeAt = nodeAt;
        this.spy = spy;
    }

    @Override
    public Future<Reply> call(Call call) {
        Promise<Reply> answer = Promise.promise();
        SimTime.Cancel timeout = time.after(
                TimeUnit.MILLISECONDS.toNanos(call.timeoutMillis()),
                () -> loop.run(
                        () -> answer.tryFail(new TimeoutException("no reply within " + call.timeoutMillis() + " ms"))));
        answer.future().onComplete(done -> timeout.cancel());
        SimNode node = nodeAt.apply(call.address());
        if (node == null) {
            loop.later(() -> answer.tryFail(new ConnectException("nobody was ever at " + call.address())));
            return answer.future();
        }
        String to = node.id();
        network.deliverCall(from, to, call, () -> {
            if (!node.isRunning()) {
                back(to, () -> missNode(answer, new ConnectException("Connection refused")));
                return;
            }
            if (node.build() == SimBuild.RELEASED
                    && call.path().equals(PeerCalls.BUCKET_DIGESTS.route().path())) {
                back(
                        to,
                        () -> answer.tryFail(
                                new KvorumException(FailureCode.NO_SUCH_ROUTE, "There is no " + call.path())));
                return;
            }
            boolean silent = build == SimBuild.RELEASED || node.build() == SimBuild.RELEASED;
            Call heard = silent ? ReleasedSpeech.of(call) : call;
            spy.arrived(to, heard);
            node.receive(
                    heard,
                    reply -> {
                        Reply told = silent ? ReleasedSpeech.of(reply) : reply;
                        spy.replied(to, heard, told);
                        back(
                                to,
                                cuts(call)
                                        ? () -> answer.tryFail(new IOException("Connection was closed"))
                                        : () -> answer.tryComplete(told));
                    },
                    () -> back(to, () -> missNode(answer, new IOException("Connection reset by peer"))));
        });
        return answer.future();
    }

    /** Reports a peer that is down. A sidecar's error response hides whether the call was delivered. */
    private void missNode(Promise<Reply> answer, IOException withoutSidecar) {
        if (network.hasSidecars()) {
            answer.tryComplete(ProxyReply.NO_UPSTREAM);
        } else {
            answer.tryFail(withoutSidecar);
        }
    }

    /**
     * Decides whether to drop the connection instead of delivering a transfer page, because transfers are too short for random faults to
     * hit them often. First pages are spared, so this affects only runs with {@link Tuning#asIfLarge}.
     */
    private boolean cuts(Call call) {
        return call.path().equals(PeerCalls.TRANSFER.route().path())
                && TransferCodec.decodeRequest(call.body().getBytes()).cursor() != null
                && ++laterPages % PAGES_PER_CUT == 0;
    }

    private void back(String to, Runnable arrival) {
        network.deliver(to, from, () -> loop.run(arrival));
    }
}
