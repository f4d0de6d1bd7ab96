package io.kvorum.storage.table;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * An append-only table of actor names, which lets millions of records store a small index, the actor's place, instead
 * of a name. Only one thread calls {@code place}. Any thread may look up a place that was handed to it.
 */
final class Actors {
    private static final Hasher64 XXH3 = Hashing.xxh3_64();
    private static final int SEEN = 64;

    private final Map<String, Integer> places = new HashMap<>();
    /**
     * The first {@code places.size()} elements are in use and never change. Volatile, to publish a grown array with its
     * content.
     */
    private volatile Actor[] actors = new Actor[8];

    /** A cache of UTF-8 names and their places, so that a repeated name in a line needs no conversion to a string. */
    private final byte[][] seen = new byte[SEEN][];

    private final int[] placesOfSeen = new int[SEEN];

    /** An actor's name, with its encoding and hash. Immutable. */
    static final class Actor {
        private final String name;
        private final byte[] utf8;
        private final long hash;

        private Actor(String name) {
            this.name = name;
            utf8 = name.getBytes(StandardCharsets.UTF_8);
            hash = XXH3.hashBytesToLong(utf8);
        }

        String name() {
            return name;
        }

        /** Returns the encoded name, which the caller must not modify. */
        byte[] utf8() {
            return utf8;
        }

        /** XXH3 of the name in UTF-8. */
        long hash() {
            return hash;
        }
    }

    /** Returns the actor's place, and assigns one if the actor is new. */
    int place(String name) {
        Integer known = places.get(name);
        if (known != null) {
            return known;
        }
        int place = places.size();
        Actor[] more = place < actors.length ? actors : Arrays.copyOf(actors, 2 * place);
        more[place] = new Actor(name);
        actors = more;
        places.put(name, place);
        return place;
    }

    /** Like {@link #place(String)}, for a UTF-8 name within a line. */
    int place(byte[] line, int from, int to) {
        // An actor's name ends in random digits, so its last two bytes make a good hash.
        int slot = (31 * line[to - 2] + line[to - 1]) & (SEEN - 1);
        byte[] known = seen[slot];
        if (known == null || !Arrays.equals(line, from, to, known, 0, known.length)) {
            known = Arrays.copyOfRange(line, from, to);
            seen[slot] = known;
            placesOfSeen[slot] = place(new String(known, StandardCharsets.UTF_8));
        }
        return placesOfSeen[slot];
    }

    /** Returns the actor at a place. Callable from any thread. */
    Actor at(long place) {
        return actors[(int) place];
    }
}
