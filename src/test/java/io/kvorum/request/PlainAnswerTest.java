package io.kvorum.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Seeds;
import io.kvorum.testing.Versions;
import io.kvorum.version.ContextToken;
import io.kvorum.version.RandomRecords;
import io.kvorum.version.Versioned;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainAnswerTest {
    private static final Evidence EVIDENCE = new Evidence(3, 2, 3, List.of("node1", "node2"), true);

    @Test
    void answers_are_to_the_byte_what_the_generator_writes() {
        Seeds.forEach(500, (random, number) -> {
            String key = random.nextBoolean() ? "key" : RandomRecords.key(random);
            Versioned state =
                    switch (number % 3) {
                        case 0 ->
                            Versions.first(key, "node1@1", number, "value").versioned();
                        case 1 ->
                            Versions.ending(key, "node1@1", number, "value", 1).versioned();
                        default -> RandomRecords.versioned(random);
                    };
            String context = ContextToken.of(state).encode(key);
            ReadAnswer read = new ReadAnswer(key, state, EVIDENCE);
            WriteAnswer write = new WriteAnswer(key, state, state.maxTimestamp(), EVIDENCE);
            boolean returnBody = random.nextBoolean();

            String etag = AnswerJson.etagOrNull(state);
            assertSame(AnswerJson.found(read, context), AnswerJson.read(read, context, null));
            assertSame(AnswerJson.foundWithETag(read, context), AnswerJson.read(read, context, etag));
            assertSame(
                    AnswerJson.written(write, context, returnBody),
                    AnswerJson.write(write, context, null, returnBody, false));
            assertSame(
                    AnswerJson.writtenWithETag(write, context, returnBody),
                    AnswerJson.write(write, context, etag, returnBody, false));
        });
    }

    private static void assertSame(byte[] answer, byte[] generated) {
        assertThat(new String(answer, StandardCharsets.UTF_8)).isEqualTo(new String(generated, StandardCharsets.UTF_8));
    }
}
