package io.kvorum.replication.watch;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The feeds of one node. Views share the feed of a member, which runs only while some view uses it. */
final class JournalFeeds {
    private final WatchContext context;
    private final JournalFeed.Listener listener;
    private final Map<String, Shared> byNode = new HashMap<>();

    /** A running feed, with the views that use it. */
    private record Shared(JournalFeed feed, Set<View> views) {}

    JournalFeeds(WatchContext context, JournalFeed.Listener listener) {
        this.context = context;
        this.listener = listener;
    }

    /** Returns the member's feed, which runs until the view releases it. Acquiring it again has no further effect. */
    JournalFeed acquire(String node, View view) {
        Shared shared = byNode.computeIfAbsent(node, this::start);
        shared.views().add(view);
        return shared.feed();
    }

    private Shared start(String node) {
        JournalFeed feed = new JournalFeed(node, context, listener);
        context.scheduler().soon(feed::start);
        return new Shared(feed, new LinkedHashSet<>());
    }

    /** Releases a feed that the view has acquired, and stops it unless another view uses it. */
    void release(String node, View view) {
        Set<View> views = byNode.get(node).views();
        views.remove(view);
        if (views.isEmpty()) {
            byNode.remove(node).feed().stop();
        }
    }

    /** A copy of the views that use the member's feed. */
    List<View> viewsOf(String node) {
        Shared shared = byNode.get(node);
        return shared == null ? List.of() : List.copyOf(shared.views());
    }
}
