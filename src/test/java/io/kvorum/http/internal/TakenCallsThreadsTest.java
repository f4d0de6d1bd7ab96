package io.kvorum.http.internal;

import io.kvorum.failure.KvorumException;
import io.kvorum.testing.Interleavings;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A call may arrive at two servers of a node at once. */
class TakenCallsThreadsTest {
    @Test
    @Tag("long")
    void call_that_arrives_at_two_servers_at_once_is_taken_by_one() {
        Interleavings.check(Operations.class);
    }

    /** What each server does. */
    @Param(name = "call", gen = IntGen.class, conf = "1:4")
    public static class Operations {
        private final TakenCalls calls = new TakenCalls();

        @Operation
        public boolean take(@Param(name = "call") int call) {
            try {
                calls.register("node2-a-" + call);
                return true;
            } catch (KvorumException arrivedBefore) {
                return false;
            }
        }
    }
}
