package io.kvorum.api;

import io.kvorum.recipe.KvElection;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/** Adapts a {@link KvElection} candidate for use on application threads. */
final class Candidacy implements Candidate {
    private final String name;
    private final CallRunner caller;
    private final io.kvorum.recipe.Candidate candidate;
    private final AtomicBoolean closed = new AtomicBoolean();

    Candidacy(String name, KvElection election, LockOptions options, LeaderListener listener, CallRunner caller) {
        this.name = name;
        this.caller = caller;
        this.candidate = election.campaign(options.forLock(), new io.kvorum.recipe.LeaderListener() {
            @Override
            public void elected(long token) {
                caller.runAwaited(() -> listener.elected(token));
            }

            @Override
            public void revoked(String reason) {
                caller.runAwaited(() -> listener.revoked(reason));
            }
        });
    }

    @Override
    public OptionalLong token() {
        return candidate.token();
    }

    @Override
    public void resign() {
        caller.awaitResignation(caller.release("resign", name, candidate::resign));
    }

    @Override
    public void close() {
        // The connection closes its own candidates.
        if (!closed.getAndSet(true) && !caller.isClosing()) {
            caller.awaitResignation(caller.release("resign", name, candidate::close));
        }
    }
}
