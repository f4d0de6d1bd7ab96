package io.kvorum.cluster;

/** What a node knows of its own wall clock. */
public enum ClockState {
    /** Most members agree with it. */
    OK,
    /** Too few members have answered to confirm it, and most of those agree with it. */
    UNCONFIRMED,
    /** Most members agree on another time. The node goes by theirs. */
    WRONG,
    /** It was set while the node ran, and too few members have answered since to say which time is right. */
    JUMPED,
    /** It differs from at least half of the clocks that the node knows, and no time has a majority. */
    DISPUTED;

    /** Whether most members agree with the time that the node goes by. */
    public boolean hasMajority() {
        return this == OK || this == WRONG;
    }

    /** Whether the node has no time by which it could end a value. */
    public boolean isTimeUnknown() {
        return this == JUMPED || this == DISPUTED;
    }

    /** Whether somebody has to look at the clock. */
    public boolean isAlarming() {
        return this == WRONG || isTimeUnknown();
    }
}
