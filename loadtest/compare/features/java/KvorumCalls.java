import io.kvorum.api.AddOptions;
import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.Mirror;
import io.kvorum.api.OnceOptions;
import io.kvorum.api.Operation;
import io.kvorum.api.Outcome;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Each feature through {@code kvorum-client}, with all its defaults. */
final class KvorumCalls implements Calls {
    private final Kvorum kv;

    KvorumCalls(String urls) {
        this.kv = Kvorum.connect(urls);
    }

    @Override
    public Call prepare(Row row) {
        String key = row.key;
        return switch (row.call) {
            case "put" -> () -> kv.put(key, row.value);
            case "get" -> () -> kv.get(key, row.type()).orElseThrow();
            case "update" -> () -> kv.update(key, row.type(), Row::nextVersion);
            case "take" -> () -> {
                kv.put(key, row.value);
                kv.take(key).orElseThrow();
            };
            case "once" -> () -> kv.once(row.newKey(), row.type(), () -> row.value, OnceOptions.DEFAULT.ttl(Row.ONCE_TTL));
            case "watch-event" -> watchEvent(row);
            case "mirror-read" -> {
                Mirror mirror = kv.mirror(key);
                row.resources.add(mirror);
                yield () -> mirror.get(key, row.type()).orElseThrow();
            }
            case "add" -> () -> kv.add(key, 1);
            case "rate-limit" -> () -> Row.expect(kv.rateLimit(key, Row.RATE, Row.RATE_PERIOD).allowed(), "the call was refused");
            case "lock" -> () -> kv.lock(key).close();
            case "lock-detach" -> () -> kv.attachLock(key, kv.lock(key).detach(Row.LEASE)).orElseThrow().close();
            case "put-many" -> {
                List<String> keys = row.keys();
                yield () -> batch(row, keys.stream().map(each -> Operation.put(each, row.value)));
            }
            case "get-many" -> {
                List<String> keys = row.keys();
                yield () -> batch(row, keys.stream().map(Operation::get)).forEach(got -> got.entry().orElseThrow().text());
            }
            case "add-many" -> {
                List<String> counters = row.counters();
                yield () -> batch(row, counters.stream().map(counter -> Operation.add(counter, 1, AddOptions.DEFAULT)));
            }
            case "keys" -> () -> row.expectCount(kv.keys(key).toList().size());
            case "entries" -> () -> row.expectCount(kv.entries(key).map(Entry::text).toList().size());
            case "count" -> () -> row.expectCount(kv.count(key));
            case "delete-prefix" -> () -> batch(row, kv.keys(key).map(Operation::delete));
            case "mirror" -> () -> {
                try (Mirror mirror = kv.mirror(key)) {
                    row.expectCount(mirror.asMap().size());
                }
            };
            case "watch" -> () -> kv.watch(key, event -> {}).close();
            default -> throw new IllegalArgumentException("unknown call: " + row.call);
        };
    }

    private Call watchEvent(Row row) {
        Semaphore events = new Semaphore(0);
        row.resources.add(kv.watch(row.key, event -> event.entry().ifPresent(entry -> {
            entry.as(row.type());
            events.release();
        })));
        return () -> {
            kv.put(row.key, row.value);
            Row.awaitEvent(events);
        };
    }

    private List<Outcome> batch(Row row, Stream<Operation> operations) {
        List<Outcome> outcomes = kv.batch(operations.toList());
        row.expectCount(outcomes.stream().filter(Outcome::succeeded).count());
        return outcomes;
    }
}
