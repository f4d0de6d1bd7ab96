package io.kvorum.bus;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.junit5.VertxExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class LocalConsumerTest {
    @Test
    void a_request_that_vertx_discards_is_refused_even_beside_a_relay(Vertx vertx) {
        Context context = vertx.getOrCreateContext();
        Promise<Message<Object>> reply = Promise.promise();

        context.runOnContext(now -> {
            LocalConsumer consumer = new LocalConsumer(
                    vertx,
                    "node",
                    message -> context.runOnContext(later -> message.reply("relayed")),
                    (message, refusal) -> message.reply(refusal.code().code()),
                    () -> true);
            vertx.eventBus().request("node", "add").onComplete(reply);
            consumer.unregister();
        });

        assertThat(await(reply.future()).body()).isEqualTo("not_ready");
    }
}
