package io.kvorum.http;

import io.kvorum.access.Caller;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Map;

/** Counts by account. No label comes from a client, and their number is bounded. Used on one event loop. */
final class AccountMeters {
    static final int MAX_ACCOUNTS = 100;

    private final MeterRegistry registry;
    private final String name;
    private final String description;
    private final Map<String, Counter> counters = new HashMap<>();
    private final Counter anonymous;

    private AccountMeters(MeterRegistry registry, String name, String description) {
        this.registry = registry;
        this.name = name;
        this.description = description;
        this.anonymous = register("(anonymous)");
    }

    static AccountMeters ofRequests(MeterRegistry registry) {
        return new AccountMeters(registry, "kvorum.account.requests", "Key-value requests, by account");
    }

    static AccountMeters ofOperations(MeterRegistry registry) {
        return new AccountMeters(
                registry,
                "kvorum.account.operations",
                "Key-value requests with a batch counted as its items, by account");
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
                : counters.computeIfAbsent(counters.size() < MAX_ACCOUNTS ? account : "(other)", this::register);
    }

    private Counter register(String account) {
        return Counter.builder(name)
                .description(description)
                .tag("account", account)
                .register(registry);
    }
}
