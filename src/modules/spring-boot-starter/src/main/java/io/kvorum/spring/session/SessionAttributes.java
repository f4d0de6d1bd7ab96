package io.kvorum.spring.session;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.session.SaveMode;

/** The attributes of one copy of a session, and which of them have changed. Guarded by that session. */
final class SessionAttributes {
    private static final Logger LOG = LoggerFactory.getLogger(SessionAttributes.class);

    /** Under this prefix Spring keeps an object that calls the destroy methods of a session bean by name. */
    private static final String DESTRUCTION_CALLBACK =
            "org.springframework.web.context.request.ServletRequestAttributes.DESTRUCTION_CALLBACK.";

    private static final AtomicBoolean WARNED_OF_CALLBACK = new AtomicBoolean();

    private final AttributeSerializer serializer;
    private final SaveMode saveMode;

    /** The attributes that were read or set. Null stands for one that was removed or cannot be read. */
    private final Map<String, Object> values = new HashMap<>();

    /**
     * The bytes that each of the values gives while it is unchanged, or null for an absent one. The stored bytes cannot serve for that: a
     * hash table comes back from them with another capacity or order.
     */
    private final Map<String, byte[]> snapshots = new HashMap<>();

    private final Set<String> namesToCheck = new TreeSet<>();

    /** The attributes that were given another object since the last save. They count as changed even if their bytes are the same. */
    private final Set<String> assigned = new HashSet<>();

    private Map<String, byte[]> stored;

    SessionAttributes(AttributeSerializer serializer, SaveMode saveMode, Map<String, byte[]> stored) {
        this.serializer = serializer;
        this.saveMode = saveMode;
        this.stored = stored;
    }

    Object get(String name) {
        if (name != null
                && !values.containsKey(name)
                && stored.containsKey(name)
                && !name.startsWith(DESTRUCTION_CALLBACK)) {
            Object value = serializer.readOrWarn(name, stored.get(name));
            Optional<byte[]> snapshot = Optional.ofNullable(value).flatMap(serializer::snapshot);
            values.put(name, value);
            snapshots.put(name, snapshot.orElse(stored.get(name)));
            if (snapshot.isPresent() && saveMode != SaveMode.ON_SET_ATTRIBUTE) {
                namesToCheck.add(name);
            }
        }
        return values.get(name);
    }

    Set<String> names() {
        Set<String> names = new HashSet<>(stored.keySet());
        names.addAll(values.keySet());
        names.removeIf(name -> get(name) == null);
        return names;
    }

    void set(String name, Object value) {
        if (value != null && name.startsWith(DESTRUCTION_CALLBACK)) {
            if (!WARNED_OF_CALLBACK.getAndSet(true)) {
                LOG.warn(
                        "Spring Session does not run destruction callbacks for session-scoped beans such as {}."
                                + " Listen for SessionDestroyedEvent instead",
                        name.substring(DESTRUCTION_CALLBACK.length()));
            }
            return;
        }
        if (!values.containsKey(name)) {
            snapshots.put(name, stored.get(name));
        }
        if (value != null && !isOwnObject(name, value)) {
            assigned.add(name);
        }
        values.put(name, value);
        namesToCheck.add(name);
    }

    /** An object that every read returns, such as the constant of an enum, does not show where the caller has got it. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isOwnObject(String name, Object value) {
        byte[] before = snapshots.get(name);
        return value == values.get(name) && before != null && value != serializer.readOrWarn(name, before);
    }

    /** Serializes only now, because an application may go on changing an object that it has set. A failure names all wrong attributes. */
    SessionChanges changes(Instant accessed, Optional<Duration> timeout) {
        Map<String, byte[]> changed = new HashMap<>();
        Set<String> ifPresent = new HashSet<>();
        List<IllegalArgumentException> refusals = new ArrayList<>();
        for (String name : namesToCheck) {
            if (values.get(name) == null) {
                continue;
            }
            boolean isUnchanged = isUnchanged(name);
            if (!isUnchanged || assigned.contains(name)) {
                if (isUnchanged || !assigned.contains(name)) {
                    ifPresent.add(name);
                }
                try {
                    changed.put(name, serializer.serialize(name, values.get(name)));
                } catch (IllegalArgumentException e) {
                    refusals.add(e);
                }
            }
        }
        if (!refusals.isEmpty()) {
            throw new IllegalArgumentException(
                    refusals.stream().map(Throwable::getMessage).collect(Collectors.joining(". ")),
                    refusals.get(0).getCause());
        }
        return new SessionChanges(accessed, timeout, changed, ifPresent, removed());
    }

    private boolean isUnchanged(String name) {
        byte[] before = snapshots.get(name);
        return before != null
                && Arrays.equals(before, serializer.snapshot(values.get(name)).orElse(null));
    }

    private Set<String> removed() {
        return namesToCheck.stream()
                .filter(name -> values.get(name) == null && snapshots.get(name) != null)
                .collect(Collectors.toSet());
    }

    void markSaved(Map<String, byte[]> nowStored, SessionChanges changes) {
        stored = nowStored;
        snapshots.putAll(changes.set());
        assigned.removeAll(changes.set().keySet());
        snapshots.keySet().removeAll(changes.removed());
    }
}
