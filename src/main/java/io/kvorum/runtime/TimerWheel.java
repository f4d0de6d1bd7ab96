package io.kvorum.runtime;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A hashed timing wheel for alarms that are usually cancelled before they fire, such as deadlines. Setting and cancelling take constant
 * time. The owner supplies the time in ticks. Used on one thread.
 *
 * @see <a href="https://doi.org/10.1145/41457.37504">Varghese and Lauck, Hashed and Hierarchical Timing Wheels, scheme 6</a>
 */
final class TimerWheel {
    private static final int SLOTS = 1_024;

    /** Each slot is a circular list, shared by alarms of different revolutions of the wheel. */
    private final Alarm[] slots = new Alarm[SLOTS];
    /** One bit for each slot that may hold an alarm. */
    private final long[] occupied = new long[SLOTS / Long.SIZE];

    /** A lower bound on each occupied slot's due ticks. Without it, a distant alarm would wake the owner on every revolution. */
    private final long[] earliest = new long[SLOTS];

    private long now;

    /** @param now the current tick */
    TimerWheel(long now) {
        this.now = now;
        for (int i = 0; i < SLOTS; i++) {
            slots[i] = new Alarm(0, null);
        }
    }

    /** A task with its time; linked to its neighbours while it waits. */
    static final class Alarm {
        private final long due;
        private final Runnable task;
        private boolean cancelled;
        private Alarm before = this;
        private Alarm after = this;

        private Alarm(long due, Runnable task) {
            this.due = due;
            this.task = task;
        }

        /** Cancels the alarm. Harmless if it has already fired or been cancelled. */
        void cancel() {
            cancelled = true;
            takeOut();
        }

        /** Runs the task, unless the alarm was cancelled after it became due. */
        void ring() {
            if (!cancelled) {
                task.run();
            }
        }

        private void takeOut() {
            before.after = after;
            after.before = before;
            before = this;
            after = this;
        }
    }

    /** Sets an alarm for a tick, or for the next tick if that one has passed. */
    Alarm set(long tick, Runnable task) {
        Alarm alarm = new Alarm(Math.max(tick, now + 1), task);
        int slot = slot(alarm.due);
        Alarm ring = slots[slot];
        earliest[slot] = ring.after == ring ? alarm.due : Math.min(earliest[slot], alarm.due);
        alarm.before = ring.before;
        alarm.after = ring;
        ring.before.after = alarm;
        ring.before = alarm;
        occupied[slot / Long.SIZE] |= 1L << slot;
        return alarm;
    }

    private static int slot(long tick) {
        return (int) (tick & (SLOTS - 1));
    }

    /** The earliest tick at which an alarm may be due, or {@link Long#MAX_VALUE} if none is set. */
    long next() {
        long next = Long.MAX_VALUE;
        for (long tick = now + 1; tick <= now + SLOTS && tick < next; ) {
            int slot = slot(tick);
            long rest = occupied[slot / Long.SIZE] >>> slot;
            if (rest == 0) {
                tick += Long.SIZE - slot % Long.SIZE;
                continue;
            }
            tick += Long.numberOfTrailingZeros(rest);
            if (!isEmpty(slot(tick))) {
                next = Math.min(next, earliest[slot(tick)]);
            }
            tick++;
        }
        return next;
    }

    private boolean isEmpty(int slot) {
        boolean empty = slots[slot].after == slots[slot];
        if (empty) {
            occupied[slot / Long.SIZE] &= ~(1L << slot);
        }
        return empty;
    }

    /** Advances to a tick, and removes and returns the due alarms, earliest first. The caller runs them. */
    List<Alarm> advance(long tick) {
        List<Alarm> due = new ArrayList<>();
        long last = Math.min(tick, now + SLOTS);
        for (long passed = now + 1; passed <= last; passed++) {
            int slot = slot(passed);
            if ((occupied[slot / Long.SIZE] & 1L << slot) != 0) {
                earliest[slot] = takeDue(slots[slot], tick, due);
            }
        }
        now = Math.max(now, tick);
        due.sort(Comparator.comparingLong(alarm -> alarm.due));
        return due;
    }

    /** Returns when the first of the remaining alarms is due. */
    private static long takeDue(Alarm ring, long tick, List<Alarm> due) {
        long first = Long.MAX_VALUE;
        Alarm alarm = ring.after;
        while (alarm != ring) {
            Alarm following = alarm.after;
            if (alarm.due <= tick) {
                alarm.takeOut();
                due.add(alarm);
            } else {
                first = Math.min(first, alarm.due);
            }
            alarm = following;
        }
        return first;
    }
}
