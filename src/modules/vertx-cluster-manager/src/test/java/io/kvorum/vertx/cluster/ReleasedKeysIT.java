package io.kvorum.vertx.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.KeyEntry;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.ListOptions;
import io.kvorum.embedded.KvorumNode;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members with a released manager and with today's form one cluster. Each fixture has the keys of one member, whose id is "ID". */
@Timeout(120)
class ReleasedKeysIT {
    private static JsonObject fixture(String commit) throws IOException {
        return new JsonObject(Files.readString(Path.of("../../test/resources/released", commit, "vertx-cluster.json")));
    }

    @Test
    void a_member_stores_the_keys_of_the_releases() throws IOException {
        JsonObject released = fixture("c56ca48").mergeIn(fixture("26fd858"));

        JsonObject stored = keysOfAMember();

        assertThat(stored.fieldNames()).containsAll(released.fieldNames());
        assertThat(stored.getMap())
                .containsEntry("map:shop/carts:ada", "tea")
                .containsEntry("counter:shop/visits", "7");
    }

    /** A reader takes the members that it knows, so these values may gain some. */
    @ParameterizedTest
    @ValueSource(strings = {"c56ca48", "26fd858"})
    void the_values_of_the_release_are_read_and_written_again_the_same(String commit) throws IOException {
        JsonObject released = fixture(commit);
        Map<String, UnaryOperator<JsonObject>> codecs = Map.of(
                "vertx/shop/members", json -> MemberList.fromJson(json).toJson(),
                "vertx/shop/members/ID", json -> Heartbeat.fromJson(json).toJson(),
                "vertx/shop/subscriptions/ID/0", json -> Segment.fromJson(json).toJson());

        codecs.forEach((key, codec) -> {
            JsonObject value = new JsonObject(released.getString(key));
            assertThat(new JsonObject(codec.apply(value).encode()).getMap()).containsAllEntriesOf(value.getMap());
        });
    }

    @Test
    void the_owner_of_a_lock_is_read_and_written_again_the_same() throws IOException {
        JsonObject owner = new JsonObject(fixture("26fd858").getString("vertx/shop/locks/nightly"));

        assertThat(new JsonObject(LockOwner.fromJson(owner).toJson().encode()).getMap())
                .containsAllEntriesOf(owner.getMap());
    }

    private static JsonObject keysOfAMember() {
        try (KvorumNode node = KvorumNode.start()) {
            KvClientOptions options =
                    KvClientOptions.of("127.0.0.1:" + node.port()).timeout(Duration.ofSeconds(30));
            KvorumClusterManager manager =
                    new KvorumClusterManager(options, JsonObject.of("clusterName", "shop", "host", "127.0.0.1"));
            VertxOptions settings = new VertxOptions().setHAEnabled(true);
            settings.getEventBusOptions().setClusterNodeMetadata(JsonObject.of("zone", "east"));
            Vertx vertx = Vertx.builder()
                    .with(settings)
                    .withClusterManager(manager)
                    .buildClustered()
                    .await();
            try {
                vertx.eventBus().consumer("orders", message -> {}).completion().await();
                vertx.sharedData()
                        .getAsyncMap("carts")
                        .await()
                        .put("ada", "tea")
                        .await();
                vertx.sharedData().getCounter("visits").await().addAndGet(7).await();
                vertx.sharedData().getLock("nightly").await();
                return allKeys(KvClient.http(vertx, options), manager.getNodeId());
            } finally {
                vertx.close().await();
            }
        }
    }

    private static JsonObject allKeys(KvClient client, String memberId) {
        JsonObject keys = new JsonObject();
        for (KeyEntry entry : client.list(ListOptions.of("")).await().entries()) {
            keys.put(entry.key(), client.get(entry.key()).await().value().asText());
        }
        return new JsonObject(keys.encode().replace(memberId, "ID"));
    }
}
