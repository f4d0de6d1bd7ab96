package io.kvorum.runtime.dns;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.port.Names;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import io.vertx.junit5.ProvidedBy;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxProvider;
import java.net.UnknownHostException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class VertxNamesTest {
    private static Vertx vertx;

    private final Names system = (name, found, failed) -> {
        if (name.equals("app3")) {
            found.accept(List.of("10.0.0.3"));
        } else {
            failed.accept(new UnknownHostException(name));
        }
    };

    /** Its own name server is a port where nobody listens. */
    public static final class WithoutNameServer implements VertxProvider {
        @Override
        public Vertx get() {
            return Vertx.vertx(new VertxOptions()
                    .setAddressResolverOptions(new AddressResolverOptions()
                            .setHostsValue(Buffer.buffer("127.0.0.5 app2\n127.0.0.6 app3\n"))
                            .addServer("127.0.0.1:1")
                            .setQueryTimeout(1)));
        }
    }

    @BeforeAll
    static void shareVertx(@ProvidedBy(WithoutNameServer.class) Vertx provided) {
        vertx = provided;
    }

    private Future<List<String>> lookUp(String name) {
        Promise<List<String>> answer = Promise.promise();
        new VertxNames(system, vertx).lookUp(name, answer::complete, answer::fail);
        return answer.future();
    }

    @Test
    void a_name_that_only_the_application_knows_is_found() {
        assertThat(await(lookUp("app2"))).containsExactly("127.0.0.5");
    }

    @Test
    void what_the_system_says_counts() {
        assertThat(await(lookUp("app3"))).containsExactly("10.0.0.3");
    }

    @Test
    void a_name_that_nobody_knows_fails_as_the_system_said() {
        assertThat(awaitFailure(lookUp("app4"), UnknownHostException.class)).hasMessage("app4");
    }
}
