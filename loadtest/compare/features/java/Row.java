import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** What the Java callers share: the arguments of a call. */
final class Row {
    static final ObjectMapper JSON = new ObjectMapper();
    // So many calls in this period are never reached, and the key of the limit lasts from one call to the next.
    static final long RATE = 1_000_000;
    static final Duration RATE_PERIOD = Duration.ofDays(1);
    static final Duration ONCE_TTL = Duration.ofSeconds(5);
    static final Duration LEASE = Duration.ofSeconds(30);
    private static final int COUNTERS = 10;
    private static final int EVENT_SECONDS = 30;

    final String call;
    final String key;
    final int count;
    final Object value;
    /** Closed at the end of the round. */
    final List<AutoCloseable> resources = new ArrayList<>();

    private final String kind;

    Row(JsonNode arguments) throws IOException {
        this.call = arguments.get("call").asText();
        this.kind = arguments.get("kind").asText();
        this.key = arguments.get("key").asText();
        this.count = arguments.get("count").asInt();
        this.value = decode(Files.readAllBytes(Path.of(arguments.get("file").asText())));
    }

    List<String> keys() {
        return IntStream.range(0, count).mapToObj(number -> key + "%07d".formatted(number)).toList();
    }

    List<String> counters() {
        return IntStream.range(0, count).mapToObj(number -> key + number % COUNTERS).toList();
    }

    String newKey() {
        return key + UUID.randomUUID();
    }

    @SuppressWarnings("unchecked")
    Class<Object> type() {
        return (Class<Object>) (value instanceof Map ? Map.class : value.getClass());
    }

    Object decode(byte[] data) {
        try {
            return switch (kind) {
                case "bytes" -> data;
                case "text", "utf8" -> new String(data, UTF_8);
                default -> JSON.readValue(data, Map.class);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static byte[] encode(Object value) throws IOException {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        return value instanceof String text ? text.getBytes(UTF_8) : JSON.writeValueAsBytes(value);
    }

    @SuppressWarnings("unchecked")
    static Map<String, Object> nextVersion(Object document) {
        Map<String, Object> members = (Map<String, Object>) document;
        members.compute("version", (name, version) -> ((Number) version).intValue() + 1);
        return members;
    }

    /** Returns the number, so that a future can be mapped with it. */
    long expectCount(long found) {
        expect(found == count, "expected " + count + " results, found " + found);
        return found;
    }

    static void expect(boolean isRight, String otherwise) {
        if (!isRight) {
            throw new IllegalStateException(otherwise);
        }
    }

    static void awaitEvent(Semaphore events) throws InterruptedException, TimeoutException {
        if (!events.tryAcquire(EVENT_SECONDS, TimeUnit.SECONDS)) {
            throw new TimeoutException("no event arrived within " + EVENT_SECONDS + " seconds");
        }
    }
}
