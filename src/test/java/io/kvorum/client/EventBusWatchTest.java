package io.kvorum.client;

import static io.kvorum.testing.Futures.await;
import static io.kvorum.testing.Futures.awaitFailure;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.bus.Addresses;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How a watch over the event bus takes the failures of its node. */
@ExtendWith(VertxExtension.class)
class EventBusWatchTest {
    private Vertx vertx;
    private BlockingQueue<Message<JsonObject>> opens;
    private BlockingQueue<Message<JsonObject>> pulls;
    private BlockingQueue<Message<JsonObject>> closes;
    private WatchStream stream;
    private HeardEvents heard;

    @BeforeEach
    void start(Vertx provided) {
        vertx = provided;
        opens = listen("watch");
        pulls = listen("watch.next");
        closes = listen("watch.close");
        stream = KvClient.eventBus(vertx, "node1", Duration.ofSeconds(30))
                .watch(WatchOptions.ofKey("k").state(true));
        heard = new HeardEvents(stream);
    }

    private BlockingQueue<Message<JsonObject>> listen(String operation) {
        BlockingQueue<Message<JsonObject>> messages = new LinkedBlockingQueue<>();
        vertx.eventBus().<JsonObject>consumer(new Addresses("node1").kv(operation), messages::add);
        return messages;
    }

    private JsonObject accept() {
        Message<JsonObject> open = FakeWatchNode.take(opens);
        open.reply(JsonObject.of("follower", "f"));
        return open.body();
    }

    private void endWith(JsonObject first, String name, FailureCode code) {
        JsonArray events = JsonArray.of(first, FakeStore.problem(code).put("event", name));
        FakeWatchNode.take(pulls).reply(JsonObject.of("events", events, "last", true));
    }

    @Test
    void a_watch_that_its_node_has_dropped_resumes_and_a_lasting_failure_ends_it() {
        assertThat(accept().getBoolean("state")).isTrue();
        endWith(JsonObject.of("event", "synced", "id", "7"), "stale", FailureCode.NOT_READY);
        assertThat(accept()).isEqualTo(JsonObject.of("key", "k", "values", false, "since", "7"));
        endWith(JsonObject.of("event", "delete", "key", "k"), "error", FailureCode.PREFIX_TOO_LARGE);

        heard.expect("SYNCED", "STALE", "DELETE k");
        assertThat(awaitFailure(heard.end(), RejectedException.class).code()).contains(FailureCode.PREFIX_TOO_LARGE);
    }

    @Test
    void a_long_wait_does_not_outlive_its_client() {
        BlockingQueue<Message<JsonObject>> polls = listen("get");
        KvClient client = KvClient.eventBus(vertx, "node1", Duration.ofSeconds(30));
        Future<GetResult> read = client.get("k", GetOptions.DEFAULT.waitForValue(Duration.ofDays(1)));
        Message<JsonObject> poll = FakeWatchNode.take(polls);

        await(client.close());
        poll.reply(JsonObject.of("key", "k", "found", false));

        assertThat(awaitFailure(read, UnavailableException.class)).hasMessageContaining("closed");
        assertThat(polls).isEmpty();
    }

    @Test
    void a_watch_that_is_closed_before_the_node_has_taken_it_frees_its_follower() {
        Message<JsonObject> open = FakeWatchNode.take(opens);
        stream.close();
        heard.expectEnd();
        open.reply(JsonObject.of("follower", "f"));
        assertThat(FakeWatchNode.take(closes).body()).isEqualTo(JsonObject.of("follower", "f"));
    }
}
