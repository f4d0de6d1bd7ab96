package io.kvorum.http;

import io.kvorum.access.Caller;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.HashMap;
import java.util.Map;

/**
 * A counter for each account. No label value is chosen by a client, and the number of values is bounded. Used on one
 * event loop.
 */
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

    /**
     * Counts one event for the caller. Labels in parentheses cannot collide with account names. JWT callers share one
     * label, because their subjects are unbounded and may identify people.
     */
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
