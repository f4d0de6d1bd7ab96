package io.kvorum.cli.server;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.Node;
import io.kvorum.port.DiskFullException;
import io.kvorum.storage.StorageException;
import io.kvorum.testing.Configs;
import io.vertx.core.Vertx;
import io.vertx.core.transport.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StartFailuresTest {
    private static final int NEEDS_SOMEBODY = 1;
    private static final int MAY_PASS = 5;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void a_port_that_is_taken_may_become_free_whatever_the_transport_calls_it(String name) throws IOException {
        Transport transport =
                switch (name) {
                    case "io_uring" -> Transport.IO_URING;
                    case "epoll" -> Transport.EPOLL;
                    default -> Transport.NIO;
                };
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(statusOfStart(transport, "127.0.0.1", taken.getLocalPort()))
                    .isEqualTo(MAY_PASS);
        }
        // Of a network for documentation: no machine has it, as this one may have to wait for its own.
        assertThat(statusOfStart(transport, "192.0.2.1", 0)).isEqualTo(MAY_PASS);
    }

    private int statusOfStart(Transport transport, String host, int port) {
        boolean available = transport != null && transport.available();
        Vertx vertx = Vertx.builder()
                .withTransport(available ? transport : Transport.NIO)
                .build();
        try {
            AtomicReference<Throwable> failure = new AtomicReference<>();
            await(Node.start(
                            vertx,
                            Configs.of(
                                    "http.host=" + host,
                                    "http.port=" + port,
                                    "node.dataDir=" + directory,
                                    "access.refuseOpen=false"),
                            false)
                    .otherwise(refusal -> {
                        failure.set(refusal);
                        return null;
                    }));
            return StartFailures.exitStatus(failure.get());
        } finally {
            await(vertx.close());
        }
    }

    @Test
    void a_name_a_lock_room_and_other_members_may_come_later() {
        assertThat(StartFailures.exitStatus(
                        new IOException("Nothing can listen", new java.net.UnknownHostException("kv1"))))
                .isEqualTo(MAY_PASS);
        assertThat(StartFailures.exitStatus(new StorageException(StorageException.Kind.LOCKED, "in use")))
                .isEqualTo(MAY_PASS);
        assertThat(StartFailures.exitStatus(new StorageException(
                        StorageException.Kind.IO, "could not be prepared", new DiskFullException("full", null))))
                .isEqualTo(MAY_PASS);
        KvorumException absence = new KvorumException(FailureCode.UNAVAILABLE, "cannot be reached");
        assertThat(StartFailures.exitStatus(absence)).isEqualTo(MAY_PASS);
        assertThat(StartFailures.exitStatus(new StorageException(StorageException.Kind.CORRUPT, "not healed", absence)))
                .isEqualTo(MAY_PASS);
    }

    @Test
    void damage_a_wrong_directory_and_a_refusal_need_somebody() {
        for (StorageException.Kind kind : StorageException.Kind.values()) {
            if (kind != StorageException.Kind.LOCKED) {
                assertThat(StartFailures.exitStatus(new StorageException(kind, "no", new IOException("no"))))
                        .as(kind.name())
                        .isEqualTo(NEEDS_SOMEBODY);
            }
        }
        assertThat(StartFailures.exitStatus(new KvorumException(FailureCode.MEMBER_CONFLICT, "known elsewhere")))
                .isEqualTo(NEEDS_SOMEBODY);
        assertThat(StartFailures.exitStatus(new IOException("bind: Permission denied")))
                .isEqualTo(NEEDS_SOMEBODY);
    }
}
