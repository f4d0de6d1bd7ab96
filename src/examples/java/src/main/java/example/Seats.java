package example;

import io.kvorum.api.FencedLock;
import io.kvorum.api.Kvorum;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Keeps a seat for a customer between two requests. The shop's database records which seats are sold. */
final class Seats {
    private final Kvorum kv;

    Seats(Kvorum kv) {
        this.kv = kv;
    }

    /** Returns a secret for the session, unless the seat is taken. */
    Optional<String> hold(String seat) {
        return kv.tryLock(seat).map(lock -> lock.detach(Duration.ofMinutes(10)));
    }

    /** Runs on any server. */
    void pay(String seat, String secret, LongConsumer sellWithToken) {
        try (FencedLock lock = kv.attachLock(seat, secret).orElseThrow()) {
            sellWithToken.accept(lock.token());
        }
    }
}
