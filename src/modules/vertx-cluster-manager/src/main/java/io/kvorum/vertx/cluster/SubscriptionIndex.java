package io.kvorum.vertx.cluster;

import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import io.vertx.core.spi.cluster.RegistrationUpdateEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The subscriptions of all members by address. Messages are routed from here, so they flow without the store. */
final class SubscriptionIndex {
    private final RegistrationListener listener;
    private final LoopTimers scheduler;

    /** Most addresses have one consumer, and an immutable set of one takes a sixth of the memory of a hash set. */
    private final Map<String, Set<RegistrationInfo>> byAddress = new HashMap<>();

    private Set<String> replaced = Set.of();
    private Set<String> avoided = Set.of();
    private Set<String> changed = new HashSet<>();

    SubscriptionIndex(RegistrationListener listener, LoopTimers scheduler) {
        this.listener = listener;
        this.scheduler = scheduler;
    }

    List<RegistrationInfo> get(String address) {
        List<RegistrationInfo> all = byAddress.getOrDefault(address, Set.of()).stream()
                .filter(one -> !replaced.contains(one.nodeId()))
                .toList();
        List<RegistrationInfo> preferred =
                all.stream().filter(one -> !avoided.contains(one.nodeId())).toList();
        return preferred.isEmpty() ? all : preferred;
    }

    boolean contains(String address) {
        return !get(address).isEmpty();
    }

    /** Replaced members get no messages, and avoided ones only those for which there is no other consumer. */
    void exclude(Set<String> nowReplaced, Set<String> nowAvoided) {
        if (replaced.equals(nowReplaced) && avoided.equals(nowAvoided)) {
            return;
        }
        Set<String> affected = new HashSet<>();
        List.of(replaced, avoided, nowReplaced, nowAvoided).forEach(affected::addAll);
        replaced = nowReplaced;
        avoided = nowAvoided;
        byAddress.forEach((address, all) -> {
            if (all.stream().anyMatch(one -> affected.contains(one.nodeId()))) {
                changed(address);
            }
        });
    }

    void add(String address, RegistrationInfo registration) {
        byAddress.merge(address, Set.of(registration), (before, added) -> {
            Set<RegistrationInfo> all = before instanceof LinkedHashSet ? before : new LinkedHashSet<>(before);
            all.add(registration);
            return all;
        });
        changed(address);
    }

    void remove(String address, RegistrationInfo registration) {
        Set<RegistrationInfo> all = byAddress.getOrDefault(address, Set.of());
        if (all.size() > 1) {
            all.remove(registration);
        } else if (all.contains(registration)) {
            byAddress.remove(address);
        }
        changed(address);
    }

    /** An update holds all subscriptions of its address, so changes that arrive together share one. */
    private void changed(String address) {
        if (changed.isEmpty()) {
            scheduler.after(0).onSuccess(now -> announce());
        }
        changed.add(address);
    }

    /** Tells the listener of the changes so far. */
    void announce() {
        Set<String> addresses = changed;
        changed = new HashSet<>();
        for (String address : addresses) {
            if (listener.wantsUpdatesFor(address)) {
                listener.registrationsUpdated(new RegistrationUpdateEvent(address, get(address)));
            }
        }
    }
}
