package io.kvorum.cli.server;

import io.kvorum.config.SocketTransport;
import io.vertx.core.transport.Transport;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Chooses among the socket transports that this machine supports. */
final class Transports {
    private static final Logger LOG = LoggerFactory.getLogger(Transports.class);

    private Transports() {}

    /**
     * Calls {@code starting} with the requested transport, or with the best one that works. Only a real start shows whether io_uring works:
     * older kernels allow one small ring, but lack the memory for those needed.
     *
     * @param starting may throw any runtime exception if the transport does not work
     * @throws IllegalStateException if the requested transport is unavailable; the message says why
     */
    static <T> T start(SocketTransport wanted, Function<Transport, T> starting) {
        return switch (wanted) {
            case AUTO -> startBest(starting);
            case IO_URING -> started(wanted, Transport.IO_URING, starting);
            case EPOLL -> started(wanted, Transport.EPOLL, starting);
            case JDK -> starting.apply(Transport.NIO);
        };
    }

    private static <T> T startBest(Function<Transport, T> starting) {
        for (Transport transport : List.of(Transport.IO_URING, Transport.EPOLL)) {
            if (transport.available()) {
                try {
                    return starting.apply(transport);
                } catch (RuntimeException e) {
                    LOG.info(
                            "The {} transport is unavailable; falling back to another transport. Cause: {}",
                            transport.name(),
                            reason(e));
                }
            }
        }
        return starting.apply(Transport.NIO);
    }

    private static <T> T started(SocketTransport wanted, Transport transport, Function<Transport, T> starting) {
        if (!transport.available()) {
            throw unusable(wanted, transport.unavailabilityCause());
        }
        try {
            return starting.apply(transport);
        } catch (RuntimeException e) {
            throw unusable(wanted, e);
        }
    }

    private static IllegalStateException unusable(SocketTransport wanted, Throwable cause) {
        return new IllegalStateException(
                "http.transport is " + wanted.name().toLowerCase(Locale.ROOT)
                        + ", which is unavailable on this system (" + reason(cause) + "). Set http.transport to"
                        + " \"auto\"",
                cause);
    }

    private static String reason(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        // Netty appends the system's error without punctuation.
        return String.valueOf(root.getMessage()).replaceFirst("ring fd (?=[A-Z])", "ring fd: ");
    }
}
