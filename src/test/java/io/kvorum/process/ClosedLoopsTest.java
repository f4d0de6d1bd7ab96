package io.kvorum.process;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Java;
import io.kvorum.testing.Program;
import io.vertx.core.Vertx;
import io.vertx.core.transport.Transport;
import org.junit.jupiter.api.Test;

/** An application may start and stop nodes for as long as it runs. Some releases of Netty damage the memory of the process by that. */
class ClosedLoopsTest {
    private static final int LOOPS = 60;

    @Test
    void a_jvm_survives_the_end_of_many_event_loops_of_io_uring() throws Exception {
        Program.Result ended = Program.run(
                Java.executable(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:-CreateCoredumpOnCrash",
                "-XX:+ErrorFileToStderr",
                "-cp",
                System.getProperty("java.class.path"),
                ClosedLoopsTest.class.getName());

        assertThat(ended.status()).as(ended.output()).isZero();
    }

    /** What the process does. */
    public static void main(String[] args) {
        boolean uring = Transport.IO_URING != null && Transport.IO_URING.available();
        Transport transport = uring ? Transport.IO_URING : Transport.NIO;
        for (int i = 0; i < LOOPS; i++) {
            await(Vertx.builder().withTransport(transport).build().close());
        }
    }
}
