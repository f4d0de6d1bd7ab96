package io.kvorum.http.server;

import io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.Tag;

/** The same where there is no BoringSSL. */
@Tag("long")
class TlsPortOfJdkTest extends TlsPortTest {
    @Override
    SslProvider engine() {
        return SslProvider.JDK;
    }
}
