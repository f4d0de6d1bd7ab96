package io.kvorum.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.fuzz.Input.Origin;
import io.kvorum.json.ArrayItems;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Arrays of many requests that clients send. */
@Tag("medium")
class ArrayFuzzTest {
    /** Members twice are for whoever reads the item. */
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    @Test
    void an_array_falls_into_its_items_just_when_it_is_one() throws InterruptedException {
        long seed = Fuzz.seed();
        Fuzz.run(seed, new Arrays(corpus(new Random(seed))));
    }

    private static List<byte[]> corpus(Random random) {
        List<byte[]> corpus = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            JsonArray array = new JsonArray();
            for (int item = random.nextInt(5); item > 0; item--) {
                array.add(Bodies.put(new JsonObject().put("key", "k\"]},"), random));
            }
            corpus.add(array.encodePrettily().getBytes(UTF_8));
        }
        corpus.add(" [ 1 , [ ], {\"a\":[\"\\\\\",\"\\\"]\"]} , null,\"ä,\" ] ".getBytes(UTF_8));
        // Only the parser takes the last item.
        corpus.add(("[" + "1,".repeat(99) + "[".repeat(70) + "]".repeat(70) + "]").getBytes(UTF_8));
        return corpus;
    }

    private static final class Arrays implements Target<Input, List<byte[]>> {
        private final Changes changes;

        Arrays(List<byte[]> corpus) {
            this.changes = new Changes(corpus);
        }

        @Override
        public Input input(Dice dice) {
            return changes.next(dice);
        }

        @Override
        public List<Input> hostile() {
            return List.of(
                    new Input("[".repeat(1 << 20).getBytes(UTF_8), Origin.CHANGED),
                    new Input(("[\"" + "\\\"".repeat(1 << 19)).getBytes(UTF_8), Origin.CHANGED),
                    new Input(("[0" + ",0".repeat(1 << 14) + "]").getBytes(UTF_8), Origin.CHANGED));
        }

        @Override
        public List<byte[]> parse(Input input) {
            ArrayItems array = new ArrayItems("The body", input.bytes());
            while (!array.check(100)) {
                Thread.onSpinWait();
            }
            List<byte[]> items = new ArrayList<>();
            for (byte[] item = array.take(); item != null; item = array.take()) {
                items.add(item);
            }
            return items;
        }

        @Override
        public boolean isRefusal(Exception thrown) {
            return thrown instanceof KvorumException known && known.code() == FailureCode.INVALID_REQUEST;
        }

        @Override
        public void accepted(Input input, List<byte[]> items) throws Exception {
            JsonNode expected = arrayOrNull(input.bytes());
            Verify.that(expected != null, "it is no array");
            Verify.equal(items.size(), expected.size());
            for (int i = 0; i < items.size(); i++) {
                Verify.equal(MAPPER.readTree(new String(items.get(i), UTF_8)), expected.get(i));
            }
        }

        @Override
        public void refused(Input input, Exception refusal) {
            Verify.equal(null, arrayOrNull(input.bytes()));
        }

        private static JsonNode arrayOrNull(byte[] bytes) {
            String text = JsonOracle.text(bytes);
            try {
                JsonNode value = text == null ? null : MAPPER.readTree(text);
                return value != null && value.isArray() ? value : null;
            } catch (JsonProcessingException e) {
                return null;
            }
        }

        @Override
        public byte[] bytes(Input input) {
            return input.bytes();
        }

        @Override
        public long allowance(int length) {
            // Two bytes can be an item, which takes an array of its own.
            return 64 * 1024 + 60L * length;
        }
    }
}
