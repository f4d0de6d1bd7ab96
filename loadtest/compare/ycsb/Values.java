import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Keys whose values have one kind and about one size. A key always gets the same value, so every read is checked. */
final class Values {
    enum Kind {
        ASCII,
        SOURCE,
        JSON,
        BINARY
    }

    /** Several, so that a read of the wrong key shows. */
    private static final int DIFFERENT_VALUES = 8;

    private final StoreClient store;
    private final Kind kind;
    private final String prefix;
    private final int keys;
    private final List<String> texts = new ArrayList<>();
    private final List<byte[]> binaries = new ArrayList<>();

    Values(StoreClient store, Kind kind, int bytes, int keys) {
        this.store = store;
        this.kind = kind;
        this.prefix = kind.name().toLowerCase(Locale.ROOT) + bytes + "/";
        this.keys = keys;
        Random random = new Random(bytes);
        for (int i = 0; i < DIFFERENT_VALUES; i++) {
            switch (kind) {
                case ASCII -> texts.add(letters(bytes, random));
                case SOURCE -> texts.add(source(bytes, random));
                case JSON -> texts.add(document(bytes, random));
                case BINARY -> {
                    binaries.add(new byte[bytes]);
                    random.nextBytes(binaries.get(i));
                }
            }
        }
    }

    String prefix() {
        return prefix;
    }

    /** Writes every key once. */
    Round load(int callers) {
        AtomicInteger next = new AtomicInteger();
        return new Round(Duration.ZERO).times(callers, keys, () -> put(next.getAndIncrement()));
    }

    void putAny() {
        put(ThreadLocalRandom.current().nextInt(keys));
    }

    private void put(int number) {
        switch (kind) {
            case ASCII, SOURCE -> store.putText(prefix + number, texts.get(number % DIFFERENT_VALUES));
            case JSON -> store.putJson(prefix + number, texts.get(number % DIFFERENT_VALUES));
            case BINARY -> store.putBytes(prefix + number, binaries.get(number % DIFFERENT_VALUES));
        }
    }

    void getAny() {
        int number = ThreadLocalRandom.current().nextInt(keys);
        boolean asWritten = kind == Kind.BINARY
                ? Arrays.equals(store.getBytes(prefix + number), binaries.get(number % DIFFERENT_VALUES))
                : store.getText(prefix + number).equals(texts.get(number % DIFFERENT_VALUES));
        Round.require(asWritten, "a read returned another value than was written");
    }

    private static String letters(int bytes, Random random) {
        StringBuilder text = new StringBuilder();
        random.ints(bytes, 'a', 'z' + 1).forEach(text::appendCodePoint);
        return text.toString();
    }

    /** Lines of a configuration file. JSON escapes about one character in seven, at irregular distances. */
    private static String source(int bytes, Random random) {
        StringBuilder text = new StringBuilder();
        while (text.length() < bytes) {
            String name = letters(3 + random.nextInt(10), random);
            String value = letters(1 + random.nextInt(20), random);
            text.append(" ".repeat(2 * random.nextInt(4)));
            text.append(random.nextInt(4) == 0 ? name + " = " + random.nextInt(10_000) : '"' + name + "\": \"" + value + "\",");
            text.append('\n');
        }
        return text.substring(0, bytes);
    }

    /** Many short members, as an application's documents have. */
    private static String document(int bytes, Random random) {
        StringJoiner json = new StringJoiner(",", "{\"account\":\"" + letters(8, random) + "\",\"visits\":[", "]}");
        while (json.length() < bytes) {
            json.add(String.format(
                    Locale.ROOT,
                    "{\"page\":\"/%s\",\"at\":%d,\"seconds\":%d.5,\"mobile\":%b,\"tags\":[\"%s\"]}",
                    letters(12, random),
                    random.nextInt(Integer.MAX_VALUE),
                    random.nextInt(300),
                    random.nextBoolean(),
                    letters(5, random)));
        }
        return json.toString();
    }
}
