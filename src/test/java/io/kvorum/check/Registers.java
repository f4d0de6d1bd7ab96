package io.kvorum.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.Coverage;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * Draws what clients ask of keys that have to be linearizable, and has the histories judged. Clients crowd on a few keys at a time,
 * and now and then come back to an earlier one. Thread-safe.
 */
public final class Registers {
    /** All their keys begin with it. */
    public static final String PREFIX = "register";

    /** What {@link #judge} counts: histories with a conditional write that succeeded, and ten definite answers or more. */
    public static final String HISTORIES = "linearizable histories";

    private static final String DEFINITE = "linearizable calls with a definite answer";
    private static final String UNKNOWN = "linearizable calls of unknown outcome";
    private static final int FEWEST_DEFINITE = 10;
    private static final int HOT_KEYS = 3;
    private static final int MAX_UNDER_WAY = 5;
    /** After so many more draws on average, a key that has its definite answers makes room for a new one. */
    private static final int STAY = 2;
    /** The same for one of the hot keys, so that some histories become as long as they may. */
    private static final int LONG_STAY = 20;
    /** Leaves room for a read after the faults. */
    private static final int MAX_DRAWN = Register.MAX_CALLS - 1;

    private final LongSupplier nanos;
    private final long slackMillis;
    private final List<Register> all = new ArrayList<>();
    private final Register[] hot = new Register[HOT_KEYS];
    private int values;
    private boolean someAreShortLived;

    /** The parameters are those of each {@link Register}. */
    public Registers(LongSupplier nanos, long slackMillis) {
        this.nanos = nanos;
        this.slackMillis = slackMillis;
    }

    /** Makes every second key one like an idempotency key, which a cluster purges soon: its values expire, and rounds begin it. */
    public synchronized void drawShortLivedKeys() {
        someAreShortLived = true;
    }

    /** The key for the next calls. */
    public synchronized Register any(Random random) {
        if (!all.isEmpty() && random.nextInt(8) == 0) {
            return all.get(random.nextInt(all.size()));
        }
        int place = random.nextInt(HOT_KEYS);
        Register last = hot[place];
        if (last == null
                || last.size() >= MAX_DRAWN
                || (isTelling(last) && random.nextInt(place == 0 ? LONG_STAY : STAY) == 0)) {
            hot[place] = new Register(PREFIX + all.size(), nanos, slackMillis);
            all.add(hot[place]);
        }
        return hot[place];
    }

    /** Begins any call; null when the key has enough of them, under way or in all. */
    public synchronized Register.Call begin(Register register, Random random) {
        boolean full = register.size() >= MAX_DRAWN || register.underWay() >= MAX_UNDER_WAY;
        return full ? null : register.begin(draw(register, random));
    }

    private RegisterOperation draw(Register register, Random random) {
        // Numbers that lie far apart, so that no sum looks like the value of another write.
        String value = Integer.toString(++values * 1_000);
        RegisterResult seen = register.heard(random.nextInt(6) == 0 ? random.nextInt(5) : 0);
        // From a millisecond to sixteen seconds, so that values end inside rounds as well as during faults.
        boolean shortLived = someAreShortLived && all.indexOf(register) % 2 == 0;
        long ttl = random.nextInt(5) == 0 || shortLived ? 1L << random.nextInt(15) : 0;
        // The first round of a key is to meet plain writes often.
        if (random.nextInt(register.isReserved() ? 7 : 3) == 0 && (register.isReserved() || !shortLived)) {
            return random.nextInt(4) == 0
                    ? RegisterOperation.DELETE
                    : RegisterOperation.put(value).lasting(ttl);
        }
        return switch (random.nextInt(17)) {
            case 0, 1, 2 -> RegisterOperation.READ;
            case 3 -> RegisterOperation.GET;
            case 4 -> RegisterOperation.create(value).lasting(ttl);
            case 5, 6 -> seen.etag() == null ? RegisterOperation.create(value) : RegisterOperation.remove(seen.etag());
            case 7 -> seen.etag() == null ? RegisterOperation.READ : RegisterOperation.changeExpiry(seen.etag(), ttl);
            case 8, 9, 10 -> add(seen, random).lasting(ttl);
            case 11 -> RegisterOperation.TAKE;
            case 12 ->
                shortLived && seen.etag() == null ? RegisterOperation.TAKE : RegisterOperation.keepingExpiry(value);
            default -> RegisterOperation.after(seen, value).lasting(ttl);
        };
    }

    /** Half of all adds have a bound near the number that was last seen. */
    private static RegisterOperation add(RegisterResult seen, Random random) {
        long amount = 1L + random.nextInt(9);
        long near = seen.value() == null ? 0 : Long.parseLong(seen.value());
        return random.nextBoolean()
                ? RegisterOperation.add(amount)
                : RegisterOperation.add(amount, near + random.nextInt(20));
    }

    /** See {@link Register#purged}. Other keys are ignored. */
    public void purged(String key) {
        all().stream().filter(register -> register.key().equals(key)).forEach(Register::purged);
    }

    public synchronized List<Register> all() {
        return List.copyOf(all);
    }

    /** How many count as {@link #HISTORIES} so far. */
    public long histories() {
        return all().stream().filter(Registers::isTelling).count();
    }

    private static boolean isTelling(Register register) {
        return register.definite() >= FEWEST_DEFINITE && register.isReserved();
    }

    /**
     * Judges all histories, and counts them and their calls.
     *
     * @throws Violation when one is not linearizable, or stays undecided
     */
    public void judge(Coverage coverage) {
        Porcupine.judge(all());
        all().forEach(Register::requireNothingBroughtBack);
        coverage.add(HISTORIES, histories());
        for (Register register : all()) {
            coverage.add(DEFINITE, register.definite());
            coverage.add(UNKNOWN, register.size() - register.definite());
        }
    }

    /** A store that answers nothing is linearizable too. So this fails unless there was enough to judge. */
    public static void requireEnough(Coverage coverage, long histories) {
        assertThat(coverage.times(HISTORIES)).as(HISTORIES).isGreaterThanOrEqualTo(histories);
        assertThat(coverage.times(UNKNOWN)).as(UNKNOWN).isLessThan(coverage.times(DEFINITE) / 5);
    }
}
