package io.kvorum.failure;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SocketErrorsTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "io_uring connect(..) failed with error(-111): ", "finishConnect(..) failed: "})
    void every_transport_gives_the_same_description(String prefix) {
        assertThat(SocketErrors.describe(new ConnectException(prefix + "Connection refused")))
                .isEqualTo("Connection refused");
    }
}
