package io.kvorum.replication.transfer;

import io.kvorum.failure.KvorumException;
import io.kvorum.replication.trust.FileTrust;
import io.kvorum.ring.KeyRanges;
import io.kvorum.ring.Ring;
import io.kvorum.testing.Interleavings;
import io.kvorum.testing.Rings;
import io.kvorum.testing.Threads;
import java.util.List;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The coordinator's loop moves the read gate while the HTTP server's asks. */
class ReadGateThreadsTest {
    private static final String COORDINATOR = "the coordinator's loop";

    @Test
    @Tag("long")
    void the_gate_is_never_seen_open_while_it_closes_for_another_reason() {
        Interleavings.check(Operations.class);
    }

    @Test
    @Tag("long")
    void a_gate_that_was_closed_is_seen_closed_by_other_threads() throws InterruptedException {
        ReadGate readGate = new ReadGate("node1");
        Threads.assertVisible(
                () -> {
                    while (!readGate.isClosed()) {}
                },
                readGate::unconfirmed);
    }

    /** What the coordinator's loop does is one after the other. */
    public static class Operations {
        private static final Ring OTHERS = Rings.of(1, List.of("node2"), 1);

        private final ReadGate readGate = new ReadGate("node1");

        @Operation(nonParallelGroup = COORDINATOR)
        public void close() {
            readGate.close(OTHERS, 1);
        }

        @Operation(nonParallelGroup = COORDINATOR)
        public void open() {
            readGate.open();
        }

        @Operation(nonParallelGroup = COORDINATOR)
        public void unconfirmed() {
            readGate.unconfirmed();
        }

        @Operation(nonParallelGroup = COORDINATOR)
        public void confirmed() {
            readGate.trust(new FileTrust.Confirmed(), KeyRanges.NONE);
        }

        @Operation
        public boolean isClosed() {
            return readGate.isClosed();
        }

        @Operation
        public String refusal() {
            return readGate.refusal("key").map(KvorumException::getMessage).orElse("none");
        }
    }
}
