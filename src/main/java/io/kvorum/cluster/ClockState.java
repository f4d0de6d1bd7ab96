package io.kvorum.cluster;

/** How a node's wall clock compares with the clocks of the other members. */
public enum ClockState {
    /** A majority of the members agrees with the clock. */
    OK,
    /** Too few members have responded to confirm the clock, but most of those agree with it. */
    UNCONFIRMED,
    /** A majority of the members agrees on another time, which the node uses instead. */
    WRONG,
    /**
     * The clock was set while the node was running, and too few members have responded since to say which time is
     * right.
     */
    JUMPED,
    /** The clock differs from at least half of the clocks that the node knows, and no time has a majority. */
    DISPUTED;

    /** Whether a majority of the members agrees with the time that the node uses. */
    public boolean hasMajority() {
        return this == OK || this == WRONG;
    }

    /** Whether the node lacks a reliable time by which to expire values. */
    public boolean isTimeUnknown() {
        return this == JUMPED || this == DISPUTED;
    }

    /** Whether an operator should check the clock. */
    public boolean isAlarming() {
        return this == WRONG || isTimeUnknown();
    }
}
