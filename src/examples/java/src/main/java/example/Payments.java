package example;

import io.kvorum.api.Kvorum;
import io.kvorum.api.OnceOptions;

/** Charges an order once, however often its request is repeated. */
final class Payments {
    private final Kvorum kv;
    private final Bank bank;

    record Receipt(int number) {}

    interface Bank {
        Receipt charge(String idempotencyKey, Order order);
    }

    Payments(Kvorum kv, Bank bank) {
        this.kv = kv;
        this.bank = bank;
    }

    Receipt charge(String idempotencyKey, Order order) {
        OnceOptions sameOrder = OnceOptions.DEFAULT.fingerprint(order.count() + " " + order.item());
        return kv.once("charge:" + idempotencyKey, Receipt.class, () -> bank.charge(idempotencyKey, order), sameOrder);
    }
}
