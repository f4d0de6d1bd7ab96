package io.kvorum.gateway;

import static io.kvorum.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.bus.CoordinatorMessages.Read;
import io.kvorum.bus.CoordinatorMessages.Write;
import io.kvorum.bus.NodeBus;
import io.kvorum.bus.VertxBus;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.Operation;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.WriteRequest;
import io.kvorum.testing.ManualClock;
import io.kvorum.version.Attributes;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.Expiry;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.VectorClock;
import io.kvorum.version.Versioned;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The event bus as a verticle sees it that has none of Kvorum's classes. */
@ExtendWith(VertxExtension.class)
class KvBusRoutesTest {
    private static final ManualClock CLOCK = new ManualClock();
    private static final HybridTimestamp TIME = HybridTimestamp.of(1_763_846_033_123L, 7);
    private static final QuorumResult EVIDENCE = new QuorumResult(3, 2, 2, List.of("node1", "node2"), true);
    private static Vertx vertx;
    private static volatile Function<Object, Future<?>> coordinator;
    private static volatile Object asked;

    @BeforeAll
    static void register(Vertx provided) {
        vertx = provided;
        new NodeBus(new VertxBus(vertx), "node1").serve(NodeBus.Part.REQUESTS, question -> {
            asked = question instanceof Read read ? read.request() : ((Write) question).request();
            return coordinator.apply(asked);
        });
        new KvBusRoutes(vertx, KvorumConfig.defaults(), CLOCK, new FollowerLimit(0)).start();
    }

    private static JsonObject ask(String operation, Object message) {
        return await(vertx.eventBus().<JsonObject>request("kvorum.node1.kv." + operation, message))
                .body();
    }

    private static Versioned state(Sibling... siblings) {
        VectorClock context = VectorClock.empty();
        for (Sibling sibling : siblings) {
            context = context.join(VectorClock.of(sibling.dot()));
        }
        return Versioned.of(context, List.of(siblings));
    }

    private static Sibling sibling(String actor, Value value) {
        return new Sibling(new Dot(actor, 1), TIME, value);
    }

    private static void holds(Versioned versioned) {
        coordinator = message -> Future.succeededFuture(new ReadAnswer("hello", versioned, EVIDENCE));
    }

    @Test
    void get_answers_like_http() {
        Versioned world = state(sibling("a", Value.text("world")));
        holds(world);
        JsonObject reply =
                ask("get", new JsonObject().put("key", "hello").put("r", 2).put("timeoutMs", 27_000));
        assertThat(reply)
                .isEqualTo(new JsonObject()
                        .put("key", "hello")
                        .put("value", "world")
                        .put("clock", new JsonObject().put("a", 1))
                        .put("timestamp", "1763846033123.00007")
                        .put("context", ContextToken.of(world).encode("hello"))
                        .put("etag", "a:1")
                        .put(
                                "replicas",
                                new JsonObject()
                                        .put("n", 3)
                                        .put("required", 2)
                                        .put("asked", 2)
                                        .put("answered", 2)
                                        .put(
                                                "answeredBy",
                                                new JsonArray().add("node1").add("node2"))
                                        .put("strict", true)));
        ReadRequest request = (ReadRequest) asked;
        assertThat(request.r()).isEqualTo(QuorumLevel.of(2));
        assertThat(request.deadlineNanos() - CLOCK.nanoTime()).isEqualTo(27_000_000_000L);
    }

    @Test
    void a_value_that_ends_says_when_and_a_patch_changes_that_alone() {
        Attributes ending = Expiry.at(1_924_373_730_123L).beside(Attributes.NONE, 0);
        Versioned world = state(new Sibling(new Dot("a", 1), TIME, Value.text("world"), ending));
        holds(world);
        assertThat(ask("get", new JsonObject().put("key", "hello")).getString("expires"))
                .isEqualTo("2030-12-24T20:15:30.123Z");

        coordinator = message -> Future.succeededFuture(new WriteAnswer("hello", world, TIME, EVIDENCE));
        JsonObject put =
                new JsonObject().put("key", "hello").put("value", "world").put("ttl", 90);
        assertThat(ask("put", put).getString("expires")).isEqualTo("2030-12-24T20:15:30.123Z");
        assertThat(((WriteRequest) asked).expiry()).isEqualTo(Expiry.after(90_000));

        JsonObject patch = new JsonObject().put("key", "hello").put("expires", "2030-12-24T20:15:30.123Z");
        assertThat(ask("patch", patch).getString("expires")).isEqualTo("2030-12-24T20:15:30.123Z");
        assertThat(((WriteRequest) asked).changesExpiry()).isTrue();
        assertThat(((WriteRequest) asked).expiry()).isEqualTo(Expiry.at(1_924_373_730_123L));

        asked = null;
        JsonObject refused = ask("patch", new JsonObject().put("key", "hello")).getJsonObject("error");
        assertThat(refused.getString("detail")).contains("\"ttl\"");
        assertThat(asked).isNull();
    }

    @Test
    void several_values_come_as_siblings() {
        holds(state(sibling("a", Value.text("x")), sibling("b", new Value(new byte[] {-1}, "image/png"))));
        JsonArray siblings = ask("get", new JsonObject().put("key", "hello")).getJsonArray("siblings");
        assertThat(siblings).hasSize(2);
    }

    @Test
    void an_absent_key_is_an_answer_and_no_error() {
        holds(Versioned.empty());
        JsonObject never = ask("get", new JsonObject().put("key", "hello"));
        assertThat(never.getBoolean("found")).isFalse();
        assertThat(never.containsKey("context")).isFalse();
        Versioned deleted = state(sibling("a", null));
        holds(deleted);
        JsonObject gone = ask("get", new JsonObject().put("key", "hello"));
        assertThat(gone.getBoolean("found")).isFalse();
        assertThat(gone.getString("context")).isEqualTo(ContextToken.of(deleted).encode("hello"));
    }

    @Test
    void put_and_delete_answer_like_http() {
        coordinator = message -> {
            WriteRequest write = (WriteRequest) message;
            return Future.succeededFuture(
                    new WriteAnswer(write.key(), state(sibling("a", write.value())), TIME, EVIDENCE));
        };
        JsonObject put = ask(
                "put",
                new JsonObject()
                        .put("key", "hello")
                        .put("valueBase64", "AP8=")
                        .put("contentType", "image/png")
                        .put("w", "all")
                        .put("returnBody", true));
        assertThat(put.getString("valueBase64")).isEqualTo("AP8=");
        assertThat(put.getJsonObject("replicas").getInteger("acked")).isEqualTo(2);
        assertThat(((WriteRequest) asked).w()).isEqualTo(QuorumLevel.ALL);
        JsonObject deleted =
                ask("delete", new JsonObject().put("key", "hello").put("context", put.getString("context")));
        assertThat(deleted.getBoolean("deleted")).isTrue();
        assertThat(((WriteRequest) asked).value()).isNull();
        assertThat(((WriteRequest) asked).context()).isNotNull();
    }

    private static void assertError(JsonObject reply, String code, String detail) {
        JsonObject error = reply.getJsonObject("error");
        assertThat(error).as(reply.encode()).isNotNull();
        assertThat(error.getString("code")).isEqualTo(code);
        assertThat(error.getString("type")).isEqualTo("urn:kvorum:problem:" + code);
        assertThat(error.getString("detail")).contains(detail);
    }

    @Test
    void bad_messages_get_an_error_reply_and_never_an_exception() {
        coordinator = message -> Future.failedFuture(new AssertionError("must not be asked"));
        assertError(ask("get", "hello"), "invalid_request", "must be a JsonObject like {\"key\": \"…\"}, got a String");
        assertError(ask("get", null), "invalid_request", "got nothing");
        assertError(ask("get", new JsonArray().add("key")), "invalid_request", "got a JsonArray");
        assertError(ask("get", new JsonObject()), "invalid_request", "\"key\" is missing");
        assertError(ask("get", new JsonObject().put("key", 7)), "invalid_request", "must be a string");
        assertError(ask("get", new JsonObject().put("key", "")), "invalid_key", "1 and 1024 bytes");
        assertError(ask("get", new JsonObject().put("key", "\ud800")), "invalid_key", "unpaired surrogate");
        assertError(ask("get", new JsonObject().put("key", "k").put("w", 1)), "invalid_request", "unknown field");
        assertError(ask("get", new JsonObject().put("key", "k").put("r", "few")), "invalid_quorum", "\"r\"");
        JsonObject late = new JsonObject().put("key", "k").put("timeoutMs", 0);
        assertError(ask("get", late), "invalid_request", "\"timeoutMs\" must be between 1 and 30000");
        assertError(ask("put", new JsonObject().put("key", "k")), "invalid_request", "got neither");
        JsonObject both =
                new JsonObject().put("key", "k").put("value", new byte[] {1}).put("valueBase64", "AQ==");
        assertError(ask("put", both), "invalid_request", "got both");
        JsonObject forged = new JsonObject().put("key", "k").put("context", "forged");
        assertError(ask("delete", forged), "invalid_context", "use the \"context\" from that response");
        JsonObject large = new JsonObject().put("key", "k").put("value", "x".repeat(1 << 20) + "x");
        assertError(ask("put", large), "too_large", "1048577");
    }

    @Test
    void a_value_may_be_whatever_an_object_can_hold() {
        coordinator = message ->
                Future.succeededFuture(new WriteAnswer("k", written(((WriteRequest) message).value()), TIME, EVIDENCE));
        JsonObject document = new JsonObject()
                .put("colours", new JsonArray().add("green").add(7).addNull());
        assertThat(valueBack(document)).isEqualTo(document);
        assertThat(valueBack(document.getJsonArray("colours"))).isEqualTo(document.getJsonArray("colours"));
        assertThat(valueBack(1.5)).isEqualTo(1.5);
        assertThat(valueBack(false)).isEqualTo(false);
        assertThat(valueBack(null)).isNull();
        assertThat(((WriteRequest) asked).value()).isEqualTo(Value.json("null"));
        assertThat(valueBack("{}")).isEqualTo("{}");
        assertThat(((WriteRequest) asked).value()).isEqualTo(Value.text("{}"));
        for (Object bytes : new Object[] {Buffer.buffer(new byte[] {0, -1}), new byte[] {0, -1}}) {
            assertThat(put(bytes).getString("valueBase64")).isEqualTo("AP8=");
        }
    }

    @Test
    void a_member_that_is_null_is_not_given() {
        coordinator = message ->
                Future.succeededFuture(new WriteAnswer("k", written(((WriteRequest) message).value()), TIME, EVIDENCE));
        JsonObject message = new JsonObject();
        RequestFields.jsonFields(field -> field.isInMessage(Operation.PUT))
                .keySet()
                .forEach(message::putNull);
        assertError(ask("put", message), "invalid_request", "\"key\" is missing");
        message.put("key", "k").put("value", Buffer.buffer(new byte[] {-1})).put("ttl", 1.5);
        RequestOptions onlyTtl = RequestOptions.NONE.with(RequestFields.TTL, Expiry.after(1_500));

        assertThat(ask("put", message).getValue("error")).isNull();
        assertThat(((WriteRequest) asked).options()).isEqualTo(onlyTtl);

        asked = null;
        ask("batch", JsonObject.of("items", JsonArray.of(message)));
        assertThat(((WriteRequest) asked).options()).isEqualTo(onlyTtl);
    }

    private static Versioned written(Value value) {
        Dot dot = new Dot("node1@a", 1);
        return Versioned.of(VectorClock.of(dot), List.of(new Sibling(dot, TIME, value)));
    }

    private static JsonObject put(Object value) {
        return ask("put", new JsonObject().put("key", "k").put("value", value).put("returnBody", true));
    }

    private static Object valueBack(Object value) {
        JsonObject reply = put(value);
        assertThat(reply.containsKey("value")).as(reply.encode()).isTrue();
        return reply.getValue("value");
    }

    @Test
    void who_asks_for_it_gets_a_refusal_as_a_failed_future() {
        DeliveryOptions failing = new DeliveryOptions().addHeader("fail", "true");
        assertThatThrownBy(() -> await(
                        vertx.eventBus().request("kvorum.node1.kv.get", new JsonObject().put("key", ""), failing)))
                .isInstanceOfSatisfying(ReplyException.class, failure -> {
                    assertThat(failure.failureType()).isEqualTo(ReplyFailure.RECIPIENT_FAILURE);
                    assertThat(failure.failureCode()).isEqualTo(400);
                    assertThat(failure.getMessage()).startsWith("invalid_key: A key must be between 1 and");
                });
    }

    @Test
    void failures_keep_their_code_and_say_what_a_write_left_behind() {
        coordinator = message -> Future.failedFuture(new KvorumException(FailureCode.OUTCOME_UNKNOWN, "too few acks"));
        JsonObject write = ask("put", new JsonObject().put("key", "k").put("value", "x"));
        assertError(write, "outcome_unknown", "too few acks");
        assertThat(write.getJsonObject("error").getString("outcome")).isEqualTo("unknown");
        JsonObject read = ask("get", new JsonObject().put("key", "k"));
        assertError(read, "read_quorum_unavailable", "too few acks");
        assertThat(read.getJsonObject("error").containsKey("outcome")).isFalse();
        coordinator = message -> Future.succeededFuture("not what was asked for");
        assertError(ask("get", new JsonObject().put("key", "k")), "internal", "see the node's log");
    }

    @Test
    void a_batch_answers_each_item_for_itself() {
        holds(state(sibling("node1@00", Value.text("world"))));
        JsonArray items = new JsonArray()
                .add(new JsonObject().put("op", "get").put("key", "hello").put("r", 2))
                .add(new JsonObject().put("op", "get").put("key", "hello").put("w", 2))
                .add("hello");
        JsonArray answers = ask("batch", new JsonObject().put("items", items)).getJsonArray("answers");
        assertThat(answers.size()).isEqualTo(3);
        assertThat(answers.getJsonObject(0).getString("value")).isEqualTo("world");
        assertThat(answers.getJsonObject(0).getInteger("status")).isEqualTo(200);
        assertThat(answers.getJsonObject(1).getString("detail")).contains("\"w\"");
        assertThat(answers.getJsonObject(2).getString("code")).isEqualTo("invalid_request");
        assertThat(ask("batch", new JsonObject().put("items", new JsonArray())).getJsonArray("answers"))
                .isEmpty();
    }

    @Test
    void what_is_no_batch_is_refused_as_a_whole() {
        for (Object message : List.of("[]", new JsonObject(), new JsonObject().put("items", "[]"))) {
            assertThat(ask("batch", message).getJsonObject("error").getString("detail"))
                    .contains("{\"items\"");
        }
    }
}
