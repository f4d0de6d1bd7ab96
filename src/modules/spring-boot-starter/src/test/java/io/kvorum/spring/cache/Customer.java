package io.kvorum.spring.cache;

import java.util.Objects;

/** A cache key whose text and hash code say nothing about it. */
final class Customer {
    private final transient Object id;

    /** Plays no part in equality. */
    Object extra;

    Customer(Object id) {
        this.id = id;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Customer customer && Objects.equals(id, customer.id);
    }

    @Override
    public int hashCode() {
        return 1;
    }

    @Override
    public String toString() {
        return "Ada";
    }
}
