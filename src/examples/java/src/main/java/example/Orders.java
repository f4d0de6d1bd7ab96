package example;

import io.kvorum.api.Entry;
import io.kvorum.api.Kvorum;
import io.kvorum.api.Operation;
import io.kvorum.api.Outcome;
import io.kvorum.api.WriteOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Reads, writes and conditions. */
final class Orders {
    private final Kvorum kv;

    Orders(Kvorum kv) {
        this.kv = kv;
    }

    /** False when an order with this id exists. */
    boolean place(String id, Order order) {
        return kv.putIfAbsent("order:" + id, order, Duration.ofDays(1));
    }

    Order addOne(String id) {
        return kv.update(
                "order:" + id, Order.class, old -> old == null ? null : new Order(old.item(), old.count() + 1));
    }

    /** Throws ConditionFailedException when the order has changed since it was shown. */
    Entry save(Entry shown, Order edited) {
        WriteOptions unchanged = WriteOptions.DEFAULT.ifMatch(shown.etag()).keepTtl();
        return kv.put(shown.key(), edited, unchanged);
    }

    /** The keys that could not be written. */
    List<String> load(Map<String, Order> orders) {
        List<Operation> puts = orders.entrySet().stream()
                .map(order -> Operation.put("order:" + order.getKey(), order.getValue()))
                .toList();
        return kv.batch(puts).stream()
                .filter(outcome -> !outcome.succeeded())
                .map(Outcome::key)
                .toList();
    }

    int items() {
        return kv.entries("order:")
                .mapToInt(entry -> entry.as(Order.class).count())
                .sum();
    }

    CompletionStage<String> item(String id) {
        return kv.async().get("order:" + id, Order.class).thenApply(order -> order.map(Order::item)
                .orElse("nothing"));
    }
}
