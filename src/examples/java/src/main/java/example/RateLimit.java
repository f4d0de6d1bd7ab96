package example;

import io.kvorum.api.Kvorum;
import io.kvorum.api.RateLimitOptions;
import io.kvorum.api.UnavailableException;
import io.kvorum.api.UnknownOutcomeException;
import java.time.Duration;

/** Allows each user 100 requests a minute, and any number while the cluster is down. */
final class RateLimit {
    private final Kvorum kv;

    RateLimit(Kvorum kv) {
        this.kv = kv;
    }

    boolean allows(String user) {
        RateLimitOptions quick = RateLimitOptions.DEFAULT.timeout(Duration.ofMillis(200));
        try {
            return kv.rateLimit("rate:" + user, 100, Duration.ofMinutes(1), quick)
                    .allowed();
        } catch (UnavailableException | UnknownOutcomeException outage) {
            return true;
        }
    }
}
