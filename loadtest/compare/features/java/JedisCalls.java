import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import redis.clients.jedis.BinaryJedisPubSub;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.ScanParams;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.resps.ScanResult;

/** What a user of Jedis would write for each feature. */
final class JedisCalls implements Calls {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int PAGE_KEYS = 1000;
    private static final SetParams LEASE = new SetParams().nx().ex(Row.LEASE.toSeconds());

    private final int port;
    private final Jedis jedis;

    JedisCalls(int port) {
        this.port = port;
        this.jedis = connect();
    }

    private Jedis connect() {
        return new Jedis("127.0.0.1", port, TIMEOUT_MILLIS);
    }

    @Override
    public Call prepare(Row row) throws Exception {
        byte[] key = row.key.getBytes(UTF_8);
        return switch (row.call) {
            case "put" -> () -> jedis.set(key, Row.encode(row.value));
            case "get", "mirror-read" -> () -> row.decode(jedis.get(key));
            case "update" -> () -> {
                jedis.watch(key);
                byte[] changed = Row.encode(Row.nextVersion(row.decode(jedis.get(key))));
                Transaction transaction = jedis.multi();
                transaction.set(key, changed);
                transaction.exec();
            };
            case "take" -> () -> {
                jedis.set(key, Row.encode(row.value));
                row.decode(jedis.getDel(key));
            };
            case "once" -> () -> {
                String name = row.newKey();
                jedis.set(name, "running", LEASE);
                jedis.setex(name.getBytes(UTF_8), Row.ONCE_TTL.toSeconds(), Row.encode(row.value));
            };
            case "watch-event" -> watchEvent(row, key);
            case "add" -> () -> jedis.incr(key);
            case "rate-limit" -> {
                List<String> limit = List.of(Long.toString(Row.RATE), Long.toString(Row.RATE_PERIOD.toSeconds()));
                yield () -> Row.expect(jedis.fcall("rate_limit", List.of(row.key), limit).equals(1L), "the call was refused");
            }
            case "lock" -> () -> hold(row.key, List.of("first"));
            case "lock-detach" -> () -> hold(row.key, List.of("first", "secret", "second"));
            case "put-many" -> pipelined(row.keys(), (pipeline, each) -> pipeline.set(each, (String) row.value));
            case "get-many" -> {
                String[] keys = row.keys().toArray(String[]::new);
                yield () -> Row.expect(!jedis.mget(keys).contains(null), "a key has no value");
            }
            case "add-many" -> pipelined(row.counters(), Pipeline::incr);
            case "keys", "count" -> () -> scan(row, page -> {});
            case "entries", "mirror" -> () -> scan(row, jedis::mget);
            case "delete-prefix" -> () -> scan(row, jedis::unlink);
            case "watch" -> () -> subscribe(row, message -> {}).close();
            default -> throw new IllegalArgumentException("unknown call: " + row.call);
        };
    }

    private Call watchEvent(Row row, byte[] key) throws Exception {
        Semaphore events = new Semaphore(0);
        row.resources.add(subscribe(row, message -> {
            row.decode(message);
            events.release();
        }));
        return () -> {
            byte[] data = Row.encode(row.value);
            try (Pipeline pipeline = jedis.pipelined()) {
                pipeline.set(key, data);
                pipeline.publish(key, data);
            }
            Row.awaitEvent(events);
        };
    }

    /** Returns when the subscription has begun. */
    private AutoCloseable subscribe(Row row, Consumer<byte[]> listener) throws Exception {
        Semaphore begun = new Semaphore(0);
        BinaryJedisPubSub subscription = new BinaryJedisPubSub() {
            @Override
            public void onPSubscribe(byte[] pattern, int subscriptions) {
                begun.release();
            }

            @Override
            public void onPMessage(byte[] pattern, byte[] channel, byte[] message) {
                listener.accept(message);
            }
        };
        new Thread(() -> {
                    try (Jedis subscriber = connect()) {
                        subscriber.psubscribe(subscription, (row.key + "*").getBytes(UTF_8));
                    }
                })
                .start();
        Row.awaitEvent(begun);
        return subscription::punsubscribe;
    }

    /** The first holder takes the lock, each passes it to the next, and the last releases it. */
    private void hold(String key, List<String> holders) {
        Row.expect(jedis.set(key, holders.get(0), LEASE) != null, "the lock is held");
        for (int turn = 0; turn < holders.size(); turn++) {
            jedis.fcall("replace_holder", List.of(key), holders.subList(turn, Math.min(turn + 2, holders.size())));
        }
    }

    private Call pipelined(List<String> keys, BiConsumer<Pipeline, String> command) {
        return () -> {
            try (Pipeline pipeline = jedis.pipelined()) {
                keys.forEach(key -> command.accept(pipeline, key));
            }
        };
    }

    private void scan(Row row, Consumer<String[]> use) {
        ScanParams pattern = new ScanParams().match(row.key + "*").count(PAGE_KEYS);
        int found = 0;
        String cursor = ScanParams.SCAN_POINTER_START;
        do {
            ScanResult<String> page = jedis.scan(cursor, pattern);
            found += page.getResult().size();
            if (!page.getResult().isEmpty()) {
                use.accept(page.getResult().toArray(String[]::new));
            }
            cursor = page.getCursor();
        } while (!cursor.equals(ScanParams.SCAN_POINTER_START));
        row.expectCount(found);
    }
}
