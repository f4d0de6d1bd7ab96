package io.kvorum.bus;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.Message;
import io.vertx.junit5.VertxExtension;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(VertxExtension.class)
class LocalConsumerTest {
    @ParameterizedTest
    @CsvSource({"true, false, relayed", "false, false, not_ready", "true, true, not_ready"})
    void a_request_in_transit_at_the_unregistration_is_answered_and_bypasses_no_interceptor(
            boolean servesLate, boolean hasInterceptor, String expected, Vertx vertx) {
        if (hasInterceptor) {
            vertx.eventBus().addInboundInterceptor(DeliveryContext::next);
        }
        Context context = vertx.getOrCreateContext();
        Promise<Message<Object>> reply = Promise.promise();

        context.runOnContext(now -> {
            LocalConsumer consumer = new LocalConsumer(
                    vertx,
                    "node",
                    message -> context.runOnContext(later -> message.reply("relayed")),
                    (message, refusal) -> message.reply(refusal.code().code()),
                    () -> servesLate);
            vertx.eventBus().request("node", "add").onComplete(reply);
            consumer.unregister();
        });

        assertThat(await(reply.future()).body()).isEqualTo(expected);
    }
}
