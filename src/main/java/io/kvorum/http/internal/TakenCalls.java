package io.kvorum.http.internal;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import java.util.Iterator;
import java.util.LinkedHashSet;

/**
 * The ids of recent calls that must not run twice, in case something between two nodes delivers them again. A forwarded
 * write would otherwise be minted a second time, under another dot. The whole node shares one instance, because the
 * duplicate may arrive at another of its servers. Callable from any thread.
 */
public final class TakenCalls {
    private static final int CAPACITY = 10_000;

    private final LinkedHashSet<String> recentIds = new LinkedHashSet<>();

    /**
     * Accepts a call unless it is a duplicate.
     *
     * @param id the call's id; null if the sender gave none
     * @throws KvorumException OUTCOME_UNKNOWN if the call was accepted before, because only the first response reports
     *     its outcome
     */
    synchronized void register(String id) {
        if (id == null) {
            return;
        }
        if (!recentIds.add(id)) {
            throw new KvorumException(FailureCode.OUTCOME_UNKNOWN, "Duplicate request " + id + " was ignored");
        }
        if (recentIds.size() > CAPACITY) {
            Iterator<String> eldest = recentIds.iterator();
            eldest.next();
            eldest.remove();
        }
    }
}
