package io.kvorum.ring;

import io.kvorum.json.fast.Utf8;
import java.util.function.Predicate;

/** A key filter that excludes all keys up to a given one, so that a store in key order can begin its scan there. */
public record KeysAfter(String key, Predicate<String> filter) implements Predicate<String> {
    @Override
    public boolean test(String candidate) {
        return Utf8.compare(candidate, key) > 0 && filter.test(candidate);
    }
}
