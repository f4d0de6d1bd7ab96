package example;

import io.kvorum.api.Kvorum;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;

/** Password reset tokens that work once. */
final class Resets {
    private final Kvorum kv;

    Resets(Kvorum kv) {
        this.kv = kv;
    }

    String issueReset(String user) {
        String token = UUID.randomUUID().toString();
        kv.put("reset:" + token, user, Duration.ofHours(1));
        return token;
    }

    /** The user, for exactly one caller. */
    Optional<String> redeemReset(String token) {
        return kv.take("reset:" + token);
    }
}
