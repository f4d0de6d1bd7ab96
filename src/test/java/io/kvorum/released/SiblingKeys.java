package io.kvorum.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.NodeApi.Response;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

/** Text, bytes, deletes and siblings: all that the first level knows, for nodes that keep siblings. */
final class SiblingKeys extends SampleKeys {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final Value TEXT = Value.text("wörld 😀 \"\\\n");
    private static final Value PAGE = new Value("<p>ü</p>".getBytes(UTF_8), "text/html; charset=utf-8");
    private static final Value IMAGE = new Value(new byte[] {(byte) 0xff, (byte) 0xd8, 0, 7}, "image/jpeg");
    private static final Value BYTES = new Value(new byte[] {(byte) 0xc0, (byte) 0x80}, null);
    private static final Value DELETE = null;

    private static final List<Sample> SAMPLES = List.of(
            new Sample("text", inTurn(TEXT), beside()),
            new Sample("a/b \"ключ\" 😀", inTurn(Value.text("")), beside()),
            new Sample("text with a type", inTurn(PAGE), beside()),
            new Sample("bytes with a type", inTurn(IMAGE), beside()),
            new Sample("bytes", inTurn(BYTES), beside()),
            new Sample("replaced", inTurn(TEXT, IMAGE, PAGE), beside()),
            new Sample("deleted", inTurn(TEXT, DELETE), beside()),
            new Sample("written after a delete", inTurn(TEXT, DELETE, BYTES), beside()),
            new Sample("siblings", inTurn(TEXT), beside(IMAGE, PAGE)),
            new Sample("deleted beside a sibling", inTurn(TEXT, DELETE), beside(BYTES)));

    /**
     * One key.
     *
     * @param inTurn writes that have seen the one before: the last one stays
     * @param beside writes that have seen nothing: all of them stay
     */
    private record Sample(String key, List<Value> inTurn, List<Value> beside) {
        List<Value> found() {
            List<Value> found = new ArrayList<>(beside);
            found.add(inTurn.get(inTurn.size() - 1));
            return found;
        }
    }

    private static List<Value> inTurn(Value... values) {
        return Arrays.asList(values);
    }

    private static List<Value> beside(Value... values) {
        return List.of(values);
    }

    @Override
    ConflictPolicy policy() {
        return ConflictPolicy.SIBLINGS;
    }

    @Override
    void write(String set, List<NodeApi> nodes, String w) {
        int next = 0;
        for (Sample sample : SAMPLES) {
            String context = null;
            for (Value value : sample.inTurn()) {
                context = write(nodes.get(next++ % nodes.size()), set + sample.key(), value, context, w);
            }
            for (Value value : sample.beside()) {
                write(nodes.get(next++ % nodes.size()), set + sample.key(), value, null, w);
            }
        }
    }

    /** Returns the context of the answer. */
    private static String write(NodeApi node, String key, Value value, String context, String w) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        if (context != null) {
            body.put("context", context);
        }
        if (value != null) {
            body.put("valueBase64", Base64.getEncoder().encodeToString(value.bytes()));
        }
        if (value != null && value.contentType() != null) {
            body.put("contentType", value.contentType());
        }
        String method = value == null ? "DELETE" : "PUT";
        Response answer = node.call(method, "/kv/" + NodeApi.encode(key) + "?w=" + w, body, PATIENCE);
        assertThat(answer.status())
                .as("%s of %s: %s", method, key, answer.text())
                .isEqualTo(200);
        return answer.body().path("context").textValue();
    }

    @Override
    public void assertFound(String set, NodeApi node) {
        for (Sample sample : SAMPLES) {
            String key = set + sample.key();
            Response answer = node.get(key, "?r=all");
            List<Value> values = new ArrayList<>();
            if (answer.status() == 300) {
                answer.body().path("siblings").forEach(sibling -> values.add(value(sibling)));
            } else if (answer.status() == 200) {
                values.add(value(answer.body()));
            } else {
                assertThat(answer.status())
                        .as("GET of %s: %s", key, answer.text())
                        .isEqualTo(404);
            }
            values.removeIf(Objects::isNull);
            List<Value> expected = new ArrayList<>(sample.found());
            expected.removeIf(Objects::isNull);
            assertThat(values).as(key).containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    /** What an answer holds, or a sibling in it. */
    private static Value value(JsonNode json) {
        if (json.path("tombstone").asBoolean()) {
            return DELETE;
        }
        byte[] bytes = json.has("value")
                ? json.path("value").textValue().getBytes(UTF_8)
                : Base64.getDecoder().decode(json.path("valueBase64").textValue());
        return new Value(bytes, json.path("contentType").textValue());
    }

    @Override
    void assertHeld(List<String> sets, MemoryStore store) {
        for (String set : sets) {
            for (Sample sample : SAMPLES) {
                assertThat(store.values(set + sample.key()))
                        .as(set + sample.key())
                        .containsExactlyInAnyOrderElementsOf(sample.found());
            }
        }
        assertThat(store.engine().store().size()).isEqualTo(sets.size() * SAMPLES.size());
    }

    @Override
    List<String> lasting(String set) {
        return SAMPLES.stream().map(sample -> set + sample.key()).toList();
    }
}
