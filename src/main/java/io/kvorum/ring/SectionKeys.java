package io.kvorum.ring;

import java.util.BitSet;
import java.util.function.Predicate;

/**
 * A filter of keys that also names the {@link Sections} in which they lie, so that a store on disk need not read the others.
 *
 * @param sections include that of every key which passes the filter; never changed
 */
public record SectionKeys(BitSet sections, Predicate<String> filter) implements Predicate<String> {

    @Override
    public boolean test(String key) {
        return filter.test(key);
    }
}
