package io.kvorum.http;

import io.kvorum.access.Caller;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Map;

/** Counts requests by account. No label comes from a client, and their number is bounded. Used on one event loop. */
final class AccountMeters {
    static final int MOST_ACCOUNTS = 100;

    private final MeterRegistry registry;
    private final Map<String, Counter> counters = new HashMap<>();
    private final Counter anonymous;

    AccountMeters(MeterRegistry registry) {
        this.registry = registry;
        this.anonymous = register("(anonymous)");
    }

    /** No account has parentheses in its name. The subjects of JWTs are unbounded, and may name people. */
    void count(Caller caller) {
        Counter counter =
                switch (caller.kind()) {
                    case NOBODY, NODE -> anonymous;
                    case JWT -> counter("(jwt)");
                    case TOKEN, CERTIFICATE -> counter(caller.name());
                };
        counter.increment();
    }

    private Counter counter(String account) {
        Counter known = counters.get(account);
        return known != null
                ? known
                : counters.computeIfAbsent(counters.size() < MOST_ACCOUNTS ? account : "(other)", this::register);
    }

    private Counter register(String account) {
        return Counter.builder("kvorum.account.requests")
                .description("Key-value requests, by account")
                .tag("account", account)
                .register(registry);
    }
}
