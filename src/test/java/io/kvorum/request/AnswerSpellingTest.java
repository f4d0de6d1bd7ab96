package io.kvorum.request;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonLines;
import io.kvorum.testing.Seeds;
import io.kvorum.version.ContextToken;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Sibling;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Answers are written by hand. Jackson reads each, finds the values in it, and writes the same bytes again. */
class AnswerSpellingTest {
    private static final JsonFactory JSON = new JsonFactory();
    private static final QuorumResult EVIDENCE = new QuorumResult(3, 2, 3, List.of("node1", "node2"), true);

    @Test
    void answers_are_to_the_byte_what_the_generator_writes() {
        Seeds.forEach(500, (random, number) -> {
            String key = RandomRecords.key(random);
            Versioned state = RandomRecords.versioned(random);
            String context = ContextToken.of(state).encode(key);
            ReadAnswer read = new ReadAnswer(key, state, EVIDENCE);
            WriteAnswer write = new WriteAnswer(key, state, state.maxTimestamp(), EVIDENCE);
            List<Value> values = state.values().stream().map(Sibling::value).toList();
            ListEntry entry = ListEntry.of(key, state, true);
            List<ListEntry> entries = List.of(ListEntry.of(key, state, false), ListEntry.ofPrefix(key), entry);

            assertSpelt(AnswerJson.foundWithETag(read, context), values);
            assertSpelt(AnswerJson.absent(read, random.nextBoolean() ? context : null), List.of());
            assertSpelt(AnswerJson.writtenWithETag(write, context, true), values);
            assertSpelt(
                    AnswerJson.written(write, context, false), state.siblings().size() > 1 ? values : List.of());
            assertSpelt(AnswerJson.taken(write, context), values);
            assertSpelt(ListJson.line(entry, "node1@1:7"), values, JsonLines::inOneLine);
            assertSpelt(ListJson.page(new ListAnswer(entries, key, true), true), values);
        });
    }

    private static void assertSpelt(byte[] answer, List<Value> values) {
        assertSpelt(answer, values, UnaryOperator.identity());
    }

    private static void assertSpelt(byte[] answer, List<Value> values, UnaryOperator<byte[]> respelling) {
        List<byte[]> found = new ArrayList<>();
        byte[] generated = respelling.apply(JsonBytes.line(json -> copyMembers(answer, json, found)));
        assertThat(new String(answer, UTF_8)).isEqualTo(new String(generated, UTF_8));
        assertThat(found)
                .containsExactlyElementsOf(values.stream().map(Value::bytes).toList());
    }

    private static void copyMembers(byte[] answer, JsonGenerator json, List<byte[]> values) throws IOException {
        try (JsonParser parser = JSON.createParser(answer)) {
            assertThat(parser.nextToken()).isEqualTo(JsonToken.START_OBJECT);
            while (parser.nextToken() != JsonToken.END_OBJECT
                    || !parser.getParsingContext().inRoot()) {
                boolean isText = parser.currentToken() == JsonToken.VALUE_STRING;
                if (isText && "value".equals(parser.currentName())) {
                    byte[] text = parser.getText().getBytes(UTF_8);
                    json.writeUTF8String(text, 0, text.length);
                    values.add(text);
                } else if (isText && "valueBase64".equals(parser.currentName())) {
                    json.writeBinary(parser.getBinaryValue());
                    values.add(parser.getBinaryValue());
                } else {
                    json.copyCurrentEvent(parser);
                }
            }
        }
    }
}
