package io.kvorum.ring;

import java.util.function.Predicate;

/** A key filter that also names the ranges in which its keys lie, so that a store can skip the other ranges. */
public record RangeKeys(KeyRanges ranges, Predicate<String> filter) implements Predicate<String> {
    @Override
    public boolean test(String key) {
        return ranges.contains(key) && filter.test(key);
    }
}
