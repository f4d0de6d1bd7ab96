package io.kvorum.http.server;

import io.kvorum.port.Scheduler;
import io.kvorum.tls.Certificates;
import io.kvorum.tls.HandshakeFailures;
import io.kvorum.tls.NodeCredentials;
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
 * The Netty handler for the start of one connection. It tells TLS from cleartext HTTP by the first byte, and drives the
 * TLS handshake. It then removes itself from the pipeline, so it costs requests nothing.
 */
final class Handshake extends ChannelDuplexHandler {
    /** The handshake timeout, counted from the opening of the connection. */
    static final long PATIENCE_MILLIS = 10_000;
    /** The type of a TLS handshake record. No HTTP request begins with this byte. */
    private static final byte HELLO = 22;
    /** The limit on bytes that pile up in memory while a step waits for its turn. Further bytes stay in the socket. */
    private static final int MAX_BYTES = 32 * 1024;

    private static final String REFUSED_CERTIFICATE = "this node rejected the certificate ";

    private final TlsPort port;
    private final InetAddress from;
    private final Supplier<NodeCredentials> credentials;
    private final Scheduler scheduler;
    /** The bytes that have arrived and wait for their turn. */
    private final Queue<ByteBuf> unread = new ArrayDeque<>();

    private ChannelHandlerContext context;
    private Handshakes.Place place;
    private Scheduler.Cancellable alarm;
    private SslHandler tls;
    private long bytes;
    private boolean ended;
    private boolean admitted;

    Handshake(TlsPort port, InetAddress from, Supplier<NodeCredentials> credentials, Scheduler scheduler) {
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
            // The TLS engine performs the key exchange as it reads, on this loop, so even reading has to wait for its
            // turn.
            place.compute(() -> context.executor().execute(this::feed));
        }
        unread.add(arrived);
    }

    /** Passes the buffered bytes to the TLS engine. */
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

    /**
     * Suppresses reads beyond the limit, because during a handshake Netty asks for more even when reading is paused.
     */
    @Override
    public void read(ChannelHandlerContext asked) {
        if (bytes <= MAX_BYTES) {
            asked.read();
        }
    }

    /**
     * Ends the handshake without counting a refusal, because load balancers open connections just to check that they
     * can.
     */
    @Override
    public void channelInactive(ChannelHandlerContext closed) {
        if (tls != null) {
            // The buffered bytes may hold the TLS alert that says why the client left.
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
            // A step after the handshake is a key update, which costs no more than a request.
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
            // The TLS engine does not check the certificate of a resumed session.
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
            // This makes a renegotiation fail before it costs anything. The JDK's own switch would affect the whole
            // process, and BoringSSL refuses renegotiation by itself.
            tls.engine().setEnabledProtocols(new String[0]);
        }
        state.attachTo(context.channel());
        port.succeeded();
        admitted = true;
        // Deferred, because the TLS engine is in the middle of a read.
        context.executor().execute(this::leavePipeline);
    }

    private void leavePipeline() {
        feed();
        if (!context.isRemoved()) {
            context.pipeline().remove(this);
            context.channel().config().setAutoRead(true);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the close is observed like any other
    private void refuse(TlsPort.Refusal refusal, String why) {
        if (end()) {
            dropUnread();
            port.refused(from, refusal, why);
            // Deferred, because the TLS engine has yet to send the alert that tells the client why.
            context.executor().execute(() -> context.close());
        }
    }

    /** Ends the handshake; returns false if it had already ended. */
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
