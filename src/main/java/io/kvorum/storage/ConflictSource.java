package io.kvorum.storage;

import io.kvorum.version.ConflictPolicy;

/** Tells a store how concurrent writes are reconciled. */
@FunctionalInterface
public interface ConflictSource {
    /** The policy, which may change only while the store is empty. */
    ConflictPolicy policy();

    /** Whether the policy is only the default, because neither the configuration nor the data directory names one. */
    default boolean isAssumed() {
        return false;
    }
}
