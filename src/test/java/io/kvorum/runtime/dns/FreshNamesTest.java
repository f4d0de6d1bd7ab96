package io.kvorum.runtime.dns;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.dns.AddressResolverOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class FreshNamesTest {
    private static List<String> lookUp(String name, AddressResolverOptions options) {
        Vertx vertx = Vertx.vertx(new VertxOptions().setAddressResolverOptions(options));
        try {
            Promise<List<String>> answer = Promise.promise();
            new FreshNames(vertx).lookUp(name, answer::complete, answer::fail);
            return await(answer.future());
        } finally {
            await(vertx.close());
        }
    }

    @Test
    void a_name_that_the_name_server_of_vertx_does_not_know_is_resolved_by_the_jdk() {
        AddressResolverOptions deadServer =
                new AddressResolverOptions().addServer("127.0.0.1:1").setQueryTimeout(1);

        // Only the JDK understands this short form, and it needs no hosts file for it.
        assertThat(lookUp("127.1", deadServer)).containsExactly("127.0.0.1");
    }

    @Test
    void a_name_that_the_application_has_overridden_gets_no_address_from_the_jdk() {
        AddressResolverOptions overridden =
                new AddressResolverOptions().setHostsValue(Buffer.buffer("127.0.0.5 localhost\n"));

        assertThat(lookUp("localhost", overridden)).containsExactly("127.0.0.5");
    }
}
