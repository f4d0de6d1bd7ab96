package io.kvorum.recipe;

import io.kvorum.recipe.AcquisitionPlan.Action;
import io.kvorum.recipe.AcquisitionPlan.Answer;
import io.kvorum.recipe.AcquisitionPlan.Connections;
import java.util.Locale;

/** An {@link AcquisitionPlan} under the names of {@code lock-cases.json}, for that table and for the simulation. */
public final class NamedPlan {
    private final AcquisitionPlan plan;
    private Action last;

    /** The next request. Its TTL is 0 unless it writes. */
    public record Step(String action, long waitMillis, long ttlMillis) {}

    public NamedPlan(LockOptions options, boolean retriesWrites) {
        this.plan = new AcquisitionPlan(options, retriesWrites);
    }

    String state() {
        return plan.state().name();
    }

    public Step next(long leftMillis, String connections, boolean isHeldHere) {
        AcquisitionPlan.Step step =
                plan.next(leftMillis, Connections.valueOf(connections.toUpperCase(Locale.ROOT)), isHeldHere);
        last = step.action();
        return new Step(
                last.name().toLowerCase(Locale.ROOT),
                step.waitMillis(),
                step.ttl() == null ? 0 : step.ttl().toMillis());
    }

    /** Answers the last step. */
    public void record(String answer) {
        plan.record(last, Answer.valueOf(answer.toUpperCase(Locale.ROOT)));
    }
}
