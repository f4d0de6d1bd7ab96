package io.kvorum.http.server;

import io.kvorum.port.Scheduler;
import io.kvorum.tls.Certificates;
import io.kvorum.tls.Credentials;
import io.kvorum.tls.HandshakeFailures;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * The beginning of one connection: tells TLS from plain HTTP by the first byte, and sees the handshake through. Then it leaves the
 * pipeline, so requests pay nothing for it.
 */
final class Handshake extends ChannelDuplexHandler {
    /** From the connection's opening. */
    static final long PATIENCE_MILLIS = 10_000;
    /** The type of a TLS record that holds a handshake. No request of HTTP begins with it. */
    private static final byte HELLO = 22;
    /** What comes while a step waits for its turn piles up in memory. Beyond this it stays in the socket. */
    private static final int MAX_BYTES = 32 * 1024;

    private static final String REFUSED_CERTIFICATE = "this node rejected the certificate ";

    private final TlsPort port;
    private final InetAddress from;
    private final Supplier<Credentials> credentials;
    private final Scheduler scheduler;
    /** What has come, and waits for its turn. */
    private final Queue<ByteBuf> unread = new ArrayDeque<>();

    private ChannelHandlerContext context;
    private Handshakes.Place place;
    private Scheduler.Cancellable alarm;
    private SslHandler tls;
    private long bytes;
    private boolean ended;
    private boolean admitted;

    Handshake(TlsPort port, InetAddress from, Supplier<Credentials> credentials, Scheduler scheduler) {
        this.port = port;
        this.from = from;
        this.credentials = credentials;
        this.scheduler = scheduler;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        place = port.begin(
                from,
                () -> refuse(
                        TlsPort.Refusal.CROWDED,
                        "too many concurrent handshakes; this one was dropped because its IP address has the most"
                                + " handshakes in progress"));
        alarm = scheduler.after(
                PATIENCE_MILLIS,
                () -> refuse(TlsPort.Refusal.LATE, "handshake timed out after " + PATIENCE_MILLIS + " ms"));
    }

    @Override
    public void channelRead(ChannelHandlerContext read, Object message) {
        ByteBuf arrived = (ByteBuf) message;
        if ((ended && !admitted) || !arrived.isReadable()) {
            arrived.release();
            return;
        }
        if (bytes == 0 && arrived.getByte(arrived.readerIndex()) != HELLO) {
            end();
            read.pipeline().remove(this);
            read.fireChannelRead(arrived);
            return;
        }
        bytes += arrived.readableBytes();
        if (bytes > MAX_BYTES) {
            read.channel().config().setAutoRead(false);
        }
        if (unread.isEmpty()) {
            // The engine does the key exchange as it reads, on this loop. So even reading waits for its turn.
            place.compute(() -> context.executor().execute(this::feed));
        }
        unread.add(arrived);
    }

    /** Hands to the engine what has come. */
    private void feed() {
        if (unread.isEmpty()) {
            return;
        }
        if (tls == null) {
            beginTls();
        }
        while (!unread.isEmpty()) {
            context.fireChannelRead(unread.remove());
        }
        context.fireChannelReadComplete();
    }

    /** During a handshake Netty asks for more even when reading is paused. */
    @Override
    public void read(ChannelHandlerContext asked) {
        if (bytes <= MAX_BYTES) {
            asked.read();
        }
    }

    /** No refusal: balancers open a connection just to see that they can. */
    @Override
    public void channelInactive(ChannelHandlerContext closed) {
        if (tls != null) {
            // It may be the alert that says why the caller has left.
            feed();
        }
        end();
        dropUnread();
        closed.fireChannelInactive();
    }

    private void dropUnread() {
        unread.forEach(ByteBuf::release);
        unread.clear();
    }

    private void beginTls() {
        tls = credentials.get().server().newHandler(context.alloc(), this::compute);
        tls.setHandshakeTimeoutMillis(0);
        tls.handshakeFuture().addListener(result -> {
            if (result.isSuccess()) {
                admit();
            } else {
                refuse(TlsPort.Refusal.FAILED, reason(result.cause()));
            }
        });
        context.pipeline().addAfter(context.name(), null, tls);
    }

    private String reason(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "the client did not use TLS";
        }
        String reason = HandshakeFailures.reason(failure);
        if (HandshakeFailures.refusedCertificate(failure).isPresent()) {
            return REFUSED_CERTIFICATE + reason;
        }
        if (HandshakeFailures.isUnencryptedAlert(failure)) {
            return "the client aborted the handshake, probably because it does not trust this node's certificate "
                    + credentials.get().describeOwn();
        }
        return HandshakeFailures.isCertificateAlert(failure)
                ? "the client rejected this node's certificate "
                        + credentials.get().describeOwn() + ": " + reason
                : reason;
    }

    private void compute(Runnable step) {
        if (tls.handshakeFuture().isSuccess()) {
            // A change of keys, which costs no more than a request.
            step.run();
        } else if (context.executor().inEventLoop()) {
            place.compute(step);
        } else {
            context.executor().execute(() -> place.compute(step));
        }
    }

    private void admit() {
        SSLSession session = tls.engine().getSession();
        List<X509Certificate> chain = Certificates.ofPeer(session);
        TlsState state = new TlsState(chain, credentials);
        if (!chain.isEmpty() && state.certified() == null) {
            // The engine does not look at the certificate of a session that is resumed.
            refuse(
                    TlsPort.Refusal.FAILED,
                    REFUSED_CERTIFICATE
                            + credentials
                                    .get()
                                    .refusal(chain)
                                    .orElse("because the CAs were reloaded during the handshake"));
        }
        if (!end()) {
            return;
        }
        if (session.getProtocol().equals("TLSv1.2") && !(tls.engine() instanceof ReferenceCountedOpenSslEngine)) {
            // So a renegotiation fails before it costs anything. The JDK's switch for that holds for the whole process.
            // BoringSSL refuses by itself.
            tls.engine().setEnabledProtocols(new String[0]);
        }
        state.attachTo(context.channel());
        port.succeeded();
        admitted = true;
        // Not at once: the engine is in the middle of a read.
        context.executor().execute(this::leavePipeline);
    }

    private void leavePipeline() {
        feed();
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
            context.channel().config().setAutoRead(true);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // its end is heard of as that of any other
    private void refuse(TlsPort.Refusal refusal, String why) {
        if (end()) {
            dropUnread();
            port.refused(from, refusal, why);
            // Not at once: the engine has yet to send the alert that tells the caller why.
            context.executor().execute(() -> context.close());
        }
    }

    /** Whether it had not ended before. */
    private boolean end() {
        if (ended) {
            return false;
        }
        ended = true;
        alarm.cancel();
        place.leave();
        return true;
    }
}
