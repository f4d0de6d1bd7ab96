package io.kvorum.cli.format;

import io.kvorum.failure.KvorumException;
import io.kvorum.version.ExpiryText;

/**
 * What an import does with keys that have an etcd lease. The export does not say when a lease ends, so the user must choose.
 *
 * @param choice {@code skip}, or the TTL for such keys, which may be {@code none}
 */
public record EtcdLeases(String choice) {
    private static final String SKIP = "skip";

    /** @throws KvorumException if the choice is neither {@code skip} nor a TTL */
    public EtcdLeases {
        if (!choice.equals(SKIP)) {
            ExpiryText.ttl("--leases", choice);
        }
    }

    boolean skips() {
        return choice.equals(SKIP);
    }
}
