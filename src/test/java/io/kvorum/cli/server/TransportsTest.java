package io.kvorum.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.config.SocketTransport;
import io.vertx.core.transport.Transport;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TransportsTest {
    private static Transport named(SocketTransport wanted) {
        return switch (wanted) {
            case IO_URING -> Transport.IO_URING;
            case EPOLL -> Transport.EPOLL;
            default -> Transport.NIO;
        };
    }

    private static Transport pick(SocketTransport wanted) {
        return Transports.start(wanted, transport -> transport);
    }

    @Test
    void auto_takes_one_that_this_machine_has() {
        assertThat(pick(SocketTransport.AUTO).available()).isTrue();
    }

    @Test
    void auto_passes_over_one_that_is_there_and_does_not_work() {
        Transport next = Transports.start(SocketTransport.AUTO, transport -> {
            if (transport == Transport.IO_URING || transport == Transport.EPOLL) {
                throw new IllegalStateException("no memory");
            }
            return transport;
        });
        assertThat(next).isSameAs(Transport.NIO);
    }

    @ParameterizedTest
    @EnumSource(names = {"IO_URING", "EPOLL"})
    void a_named_one_that_does_not_work_is_refused_with_the_reason(SocketTransport wanted) {
        assumeTrue(named(wanted).available());
        assertThatThrownBy(() -> Transports.start(wanted, transport -> {
                    throw new IllegalStateException("failed", new IOException("no memory"));
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("(no memory). Set http.transport to \"auto\"");
    }

    @ParameterizedTest
    @EnumSource(names = {"IO_URING", "EPOLL", "JDK"})
    void a_named_one_is_taken_or_refused_with_the_reason(SocketTransport wanted) {
        if (named(wanted).available()) {
            assertThat(pick(wanted)).isSameAs(named(wanted));
        } else {
            assertThatThrownBy(() -> pick(wanted))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("http.transport is " + wanted.name().toLowerCase(java.util.Locale.ROOT))
                    .hasMessageContaining("Set http.transport to \"auto\"");
        }
    }
}
