package io.kvorum.client.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.AddOptions;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.GetOptions;
import io.kvorum.client.GetResult;
import io.kvorum.client.KeyEntry;
import io.kvorum.client.KeyPage;
import io.kvorum.client.PutOptions;
import io.kvorum.client.PutResult;
import io.kvorum.client.protocol.Answers;
import io.kvorum.client.protocol.Documents;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.request.AnswerJson;
import io.kvorum.request.ListAnswer;
import io.kvorum.request.ListEntry;
import io.kvorum.request.ListJson;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WatchJson;
import io.kvorum.request.WriteAnswer;
import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.ConflictPolicy;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Dot;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Value;
import io.kvorum.version.Versioned;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FastAnswersTest {
    private static final QuorumResult EVIDENCE = new QuorumResult(3, 2, 3, List.of("node1", "node2"), true);
    private static final byte[] DAMAGE = "\"\\{}[],:0-9.e x\n\u00e9".getBytes(UTF_8);

    private static HttpCall.Answer answer(byte[] body, String etagHeader) {
        return new HttpCall.Answer(200, Buffer.buffer(body), "id", etagHeader, false);
    }

    private static byte[] found(Versioned state) {
        return AnswerJson.foundWithETag(
                new ReadAnswer("k", state, EVIDENCE), ContextToken.of(state).encode("k"));
    }

    private static byte[] written(Versioned state, boolean returnBody) {
        return AnswerJson.writtenWithETag(
                new WriteAnswer("k", state, state.maxTimestamp(), EVIDENCE),
                ContextToken.of(state).encode("k"),
                returnBody);
    }

    private static byte[] foundDocument(String document) {
        return new String(found(Versions.first("k", "node1@1", 1, "v").versioned()), UTF_8)
                .replace("\"v\"", document)
                .getBytes(UTF_8);
    }

    /** Yields whether the answer was plain. */
    private static boolean assertAsByTheParser(HttpCall.Answer answer) {
        GetResult read = FastAnswers.getOrNull("k", answer);
        if (read != null) {
            GetResult parsed = Answers.get(answer.tagged(), Documents.spelt(answer.body()));
            assertThat(read.etag()).isEqualTo(parsed.etag());
            assertThat(read.answer().encode()).isEqualTo(parsed.answer().encode());
            assertThat(read).isEqualTo(parsed).hasSameHashCodeAs(parsed);
        }
        PutResult put = FastAnswers.putOrNull("k", answer);
        if (put != null) {
            PutResult parsed = Answers.put(answer.tagged(), Documents.spelt(answer.body()));
            assertThat(put.answer().encode()).isEqualTo(parsed.answer().encode());
            assertThat(put).isEqualTo(parsed);
        }
        return put != null;
    }

    @Test
    void the_usual_answers_of_a_node_are_plain() {
        Versioned lasting = Versions.after(Versions.first("k", "node1@1", 1, "old"), "node2@1", 2, "v")
                .versioned();
        Versioned ending = Versions.expiring("k", "node1@1", 1, "v", 1_000).versioned();

        assertThat(List.of(found(lasting), found(ending), written(lasting, false), written(ending, true)))
                .allMatch(body -> assertAsByTheParser(answer(body, null)));
        assertThat(FastAnswers.getOrNull("k", answer(found(ending), null)).expires())
                .isNotNull();
    }

    @Test
    void a_batched_delete_is_read_as_by_the_parser() {
        Versioned state = holding(null);
        byte[] deleted = AnswerJson.deleted(
                new WriteAnswer("k", state, state.maxTimestamp(), EVIDENCE),
                ContextToken.of(state).encode("k"));

        assertThat(item(KvRequest.delete("k", DeleteOptions.DEFAULT), deleted))
                .isEqualTo(Answers.delete(parsedItem(deleted)));
        assertThat(item(KvRequest.delete("other", DeleteOptions.DEFAULT), deleted))
                .isNull();
        assertThat(item(KvRequest.take("k", DeleteOptions.DEFAULT), deleted)).isNull();
    }

    @Test
    void a_batched_get_put_and_add_are_read_as_by_the_parser() {
        Value number = Value.json("-12");
        Versioned state = holding(number);
        WriteAnswer written = new WriteAnswer("k", state, state.maxTimestamp(), EVIDENCE);
        byte[] withValue = AnswerJson.writtenWithETag(written, "context", true);
        byte[] withoutValue = AnswerJson.writtenWithETag(written, "context", false);

        assertThat(item(KvRequest.get("k", GetOptions.DEFAULT), withValue))
                .isEqualTo(Answers.get(parsedItem(withValue), Documents.parsed()));
        assertThat(item(KvRequest.put("k", number, PutOptions.DEFAULT), withoutValue))
                .isEqualTo(Answers.put(parsedItem(withoutValue), Documents.parsed()));
        assertThat(item(KvRequest.add("k", 1, AddOptions.DEFAULT), withValue))
                .isEqualTo(Answers.add(parsedItem(withValue)));
        assertThat(item(KvRequest.add("k", 1, AddOptions.DEFAULT), withoutValue))
                .isNull();
    }

    private static byte[] line(byte[] response) {
        return ("{\"status\":200," + new String(response, UTF_8).strip().substring(1)).getBytes(UTF_8);
    }

    private static JsonObject parsedItem(byte[] response) {
        return answer(line(response), null).json();
    }

    private static Object item(KvRequest request, byte[] response) {
        return FastAnswers.itemOrNull(request, line(response), () -> parsedItem(response));
    }

    private static Versioned holding(Value value) {
        return Versioned.empty()
                .write(new Dot("node1@1", 1), HybridTimestamp.ofMillis(1), null, value, ConflictPolicy.LWW);
    }

    private static Value anyValue(Random random) {
        Value value = RandomRecords.value(random);
        return value != null ? value : Value.json("{ \"a\\\"\": [1.50, \"é\\n\", {}] }");
    }

    @Test
    void any_value_is_plain() {
        Seeds.forEach(500, (random, number) -> {
            Value value = anyValue(random);
            HttpCall.Answer answer = answer(found(holding(value)), null);

            assertThat(assertAsByTheParser(answer)).isTrue();
            assertThat(FastAnswers.getOrNull("k", answer).value()).isEqualTo(value);
        });
    }

    private static byte[] randomPage(Random random) {
        boolean values = random.nextBoolean();
        boolean hasDelimiter = random.nextBoolean();
        List<ListEntry> entries = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            String key = RandomRecords.key(random);
            Versioned state =
                    i == 2 ? Versions.expiring("k", "node1@1", 1, "v", 1_000).versioned() : holding(anyValue(random));
            entries.add(
                    hasDelimiter && random.nextBoolean() ? ListEntry.ofPrefix(key) : ListEntry.of(key, state, values));
        }
        String next = random.nextBoolean() ? null : RandomRecords.key(random);
        return ListJson.page(new ListAnswer(entries, next, random.nextBoolean()), hasDelimiter);
    }

    @Test
    void a_page_of_single_values_is_plain_and_a_damaged_one_means_the_same_to_the_parser_or_is_left_to_it() {
        Seeds.forEach(3_000, (random, number) -> {
            byte[] body = randomPage(random);
            assertThat(FastAnswers.pageOrNull(answer(body, null))).isNotNull();
            for (int i = random.nextInt(3); i > 0; i--) {
                body[random.nextInt(body.length)] = DAMAGE[random.nextInt(DAMAGE.length)];
            }
            HttpCall.Answer answer = answer(body, null);
            KeyPage page = FastAnswers.pageOrNull(answer);
            if (page != null) {
                KeyPage parsed = Answers.page(answer.json(), Documents.spelt(answer.body()));
                assertThat(page.entries()).noneMatch(KeyEntry::isPrefix);
                assertThat(page).isEqualTo(parsed);
                assertThat(spelt(page)).isEqualTo(spelt(parsed));
            }
        });
    }

    @Test
    void an_event_of_a_single_value_is_plain_and_a_damaged_one_means_the_same_to_the_parser_or_is_left_to_it() {
        Seeds.forEach(3_000, (random, number) -> {
            ListEntry put = ListEntry.of(RandomRecords.key(random), holding(anyValue(random)), random.nextBoolean());
            byte[] line = WatchJson.of(new io.kvorum.request.WatchEvent.Put(put, "node1@1:1"))
                    .data();
            byte[] data = Arrays.copyOf(line, line.length - 1);
            assertThat(FastAnswers.entryOrNull(data).etag()).isEqualTo("node1@1:1");
            for (int i = random.nextInt(3); i > 0; i--) {
                data[random.nextInt(data.length)] = DAMAGE[random.nextInt(DAMAGE.length)];
            }
            KeyEntry entry = FastAnswers.entryOrNull(data);
            if (entry != null) {
                HttpCall.Answer answer = answer(data, null);
                KeyEntry parsed = Answers.entry(answer.json(), Documents.spelt(answer.body()));
                assertThat(entry).isEqualTo(parsed);
                assertThat(entry.etag()).isEqualTo(parsed.etag());
            }
        });
    }

    private static List<String> spelt(KeyPage page) {
        return page.entries().stream().map(entry -> entry.answer().encode()).toList();
    }

    @Test
    void the_etag_of_the_header_holds() {
        HttpCall.Answer answer = answer(foundDocument("1"), "W/\"node1@1:7\"");

        assertThat(assertAsByTheParser(answer)).isTrue();
        assertThat(FastAnswers.getOrNull("k", answer).etag()).isEqualTo("node1@1:7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"19.90", "null", "true", "[]", "{ \"clock\":{\"a\":[1,\n\"},\"]},\"value\":2 }"})
    void a_document_stays_as_it_is_spelt(String document) {
        HttpCall.Answer answer = answer(foundDocument(document), null);

        assertThat(assertAsByTheParser(answer)).isTrue();
        assertThat(FastAnswers.getOrNull("k", answer).value()).isEqualTo(Value.json(document));
    }

    @Test
    void an_answer_about_another_key_or_without_a_value_is_left_to_the_parser() {
        Versioned state = Versions.first("k", "node1@1", 1, "v").versioned();

        assertThat(FastAnswers.getOrNull("other", answer(found(state), null))).isNull();
        assertThat(FastAnswers.getOrNull("k", answer(written(state, false), null)))
                .isNull();
    }

    @Test
    void whatever_is_taken_for_plain_means_the_same_to_the_parser() {
        Seeds.forEach(3_000, (random, number) -> {
            byte[] body = randomBody(random);
            for (int i = random.nextInt(3); i > 0; i--) {
                body[random.nextInt(body.length)] = DAMAGE[random.nextInt(DAMAGE.length)];
            }
            assertAsByTheParser(answer(body, null));
        });
    }

    private static byte[] randomBody(Random random) {
        Versioned state = random.nextInt(4) == 0 ? RandomRecords.versioned(random) : holding(anyValue(random));
        return switch (random.nextInt(3)) {
            case 0 -> found(state);
            case 1 -> written(state, random.nextBoolean());
            default -> foundDocument("{\"a\":[10,\"b\",{}]}");
        };
    }
}
