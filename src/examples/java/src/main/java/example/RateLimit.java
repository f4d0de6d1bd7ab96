package example;

import io.kvorum.api.AddOptions;
import io.kvorum.api.ConditionFailedException;
import io.kvorum.api.Kvorum;
import io.kvorum.api.UnavailableException;
import io.kvorum.api.UnknownOutcomeException;
import java.time.Duration;
import java.time.Instant;

/** Allows each user 100 requests a minute, and any number while the cluster is down. */
final class RateLimit {
    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final AddOptions QUICK = AddOptions.DEFAULT.timeout(Duration.ofMillis(200));

    private final Kvorum kv;

    RateLimit(Kvorum kv) {
        this.kv = kv;
    }

    /** The charged key is null unless the request is known to be counted. */
    record Decision(boolean allowed, Instant windowEnd, String chargedKey) {}

    Decision charge(String user, Instant now) {
        long window = now.getEpochSecond() / WINDOW.toSeconds();
        Instant end = Instant.ofEpochSecond((window + 1) * WINDOW.toSeconds());
        String key = "rate:" + user + ":" + window;
        try {
            kv.add(key, 1, QUICK.max(100).ttl(WINDOW.multipliedBy(2)));
            return new Decision(true, end, key);
        } catch (ConditionFailedException overLimit) {
            return new Decision(false, end, null);
        } catch (UnavailableException | UnknownOutcomeException outage) {
            return new Decision(true, end, null); // fail open
        }
    }

    void refund(Decision decision) {
        try {
            if (decision.chargedKey() != null) {
                kv.add(decision.chargedKey(), -1, QUICK.min(0));
            }
        } catch (ConditionFailedException | UnavailableException | UnknownOutcomeException notRefunded) {
            // The counter is gone or out of reach, and the charge ends with its window anyway.
        }
    }
}
