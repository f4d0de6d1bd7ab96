package io.kvorum.recipe;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the failure of work that has run, and has then found its lock lost. */
final class LostLocks {
    /** By name, because the client's jar has an exception of its own, and a relocated copy of {@link KvLockLostException}. */
    private static final Pattern EXCEPTIONS = Pattern.compile(".*\\bkvorum\\..*\\.(Kv)?LockLostException");

    private LostLocks() {}

    /** Whether the failure reports a lost lock, also as a cause or as a suppressed exception. */
    static boolean isReportedBy(Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Throwable> open = new ArrayDeque<>(List.of(failure));
        while (!open.isEmpty()) {
            Throwable next = open.remove();
            if (EXCEPTIONS.matcher(next.getClass().getName()).matches()) {
                return true;
            }
            if (seen.add(next)) {
                Collections.addAll(open, next.getSuppressed());
                if (next.getCause() != null) {
                    open.add(next.getCause());
                }
            }
        }
        return false;
    }
}
