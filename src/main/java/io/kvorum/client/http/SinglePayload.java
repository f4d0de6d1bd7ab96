package io.kvorum.client.http;

import io.kvorum.client.KvClientException;
import io.kvorum.client.protocol.BatchItems;
import io.kvorum.client.protocol.KvRequest;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.retry.RetryableWrite.Next;
import io.kvorum.request.retry.Turn;
import io.kvorum.request.retry.WriteIds;
import io.vertx.core.buffer.Buffer;

/** The {@link Payload} of a single call. */
public final class SinglePayload<T> implements Payload<T> {
    /** The extra time for a call that is not about one key, such as a list. */
    private static final long EXTRA_MILLIS = 100;

    private final LazyCall<T> call;
    private final Policy policy;
    private final CallState state;
    private final long extraMillis;
    private final long bytes;

    /** Null until the call is sent as a request of its own. */
    private HttpCall<T> made;

    public SinglePayload(HttpCall<T> call, Policy policy) {
        this.call = LazyCall.of(call);
        this.policy = policy;
        this.state = new CallState(call.write());
        this.extraMillis = EXTRA_MILLIS;
        this.bytes = call.body() == null ? 0 : call.body().length();
    }

    /** Creates the payload of a key operation. {@code ids} is null if writes get no ids. */
    public SinglePayload(LazyCall<T> call, KvRequest ofKey, WriteIds ids) {
        this.call = call;
        this.policy = Policy.RETRY;
        this.state = new CallState(ofKey, ids);
        this.bytes = BatchItems.size(ofKey);
        this.extraMillis = bytes / BYTES_PER_MILLI;
    }

    @Override
    public Policy policy() {
        return policy;
    }

    @Override
    public boolean isWrite() {
        return call.write();
    }

    @Override
    public boolean wantsIds() {
        return state.wantsId();
    }

    @Override
    public long extraMillis() {
        return extraMillis;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean isInDoubt() {
        return state.isInDoubt();
    }

    @Override
    public boolean canRepeat() {
        return state.canRepeat();
    }

    @Override
    public boolean canRace() {
        return state.canRace();
    }

    @Override
    public Turn takeTurn(boolean awaitsLatest) {
        return state.takeTurn();
    }

    @Override
    public T resultWithoutResponse() {
        return call.parser().apply(new HttpCall.Answer(200, state.succeedAsReplaced(), null, null, false));
    }

    @Override
    public long delayMillis() {
        return state.delayMillis();
    }

    @Override
    public HttpCall<?> head() {
        if (made == null) {
            made = call.maker().get();
        }
        return made;
    }

    @Override
    public RequestOptions beginAttempt(long windowMillis, long remainingMillis) {
        return state.beginAttempt(windowMillis, remainingMillis);
    }

    @Override
    public Buffer body() {
        return head().body();
    }

    @Override
    public boolean acceptsEarlier(HttpCall.Answer answer, boolean laterRefused) {
        // The refusal of a write's first attempt leaves no receipt, so a concurrent attempt may still succeed.
        return isWrite() ? answer.status() == 200 && (canRace() || laterRefused) : answer.status() < 500;
    }

    @Override
    public T read(HttpCall.Answer answer) {
        T result = call.parser().apply(answer);
        state.succeeded(result);
        return result;
    }

    @Override
    public Next failed(KvClientException failure, boolean repeatable) {
        return state.failed(failure, repeatable);
    }

    @Override
    public void earlierAttemptRefused() {
        state.earlierAttemptRefused();
    }

    @Override
    public void end() {
        state.end();
    }
}
