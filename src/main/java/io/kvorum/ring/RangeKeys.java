package io.kvorum.ring;

import java.util.function.Predicate;

/** A filter of keys that also names the ranges in which they lie, so that a store need not read the others. */
public record RangeKeys(KeyRanges ranges, Predicate<String> filter) implements Predicate<String> {
    @Override
    public boolean test(String key) {
        return ranges.contains(key) && filter.test(key);
    }
}
