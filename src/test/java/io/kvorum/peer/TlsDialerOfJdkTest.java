package io.kvorum.peer;

import io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.Tag;

/** The same where there is no BoringSSL. */
@Tag("long")
class TlsDialerOfJdkTest extends TlsDialerTest {
    @Override
    SslProvider engine() {
        return SslProvider.JDK;
    }
}
