package io.kvorum.version;

/** The causal order of two vector clocks: one happened before the other, they are equal, or they are concurrent. */
public enum Causality {
    BEFORE,
    AFTER,
    EQUAL,
    CONCURRENT
}
