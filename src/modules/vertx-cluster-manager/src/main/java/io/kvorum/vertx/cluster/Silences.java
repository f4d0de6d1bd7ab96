package io.kvorum.vertx.cluster;

import java.util.LinkedHashMap;
import java.util.Map;

/** Since when this member has known each heartbeat, also of members that have been removed. */
final class Silences {
    /** To forget a member only delays the takeover of its locks. */
    private static final int MAX_MEMBERS = 1_024;

    private record Seen(long sequence, long sinceMillis) {}

    private final LoopTimers scheduler;
    private final Map<String, Seen> members = new LinkedHashMap<>();

    Silences(LoopTimers scheduler) {
        this.scheduler = scheduler;
    }

    /** Notes a member's heartbeat, and returns when it was first seen. */
    long observe(String member, long sequence) {
        Seen seen = members.remove(member);
        if (seen == null || seen.sequence() != sequence) {
            seen = new Seen(sequence, scheduler.monotonicMillis());
        }
        members.put(member, seen);
        if (members.size() > MAX_MEMBERS) {
            members.remove(members.keySet().iterator().next());
        }
        return seen.sinceMillis();
    }
}
