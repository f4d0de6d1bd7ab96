package io.kvorum.client.transport;

import io.kvorum.client.http.HttpCall;
import io.kvorum.client.protocol.KvRequest;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;

/** A call that ignores its outcome. Sent alone, it reaches no server, and ends as {@code alone} says. */
record StubCall(KvRequest request, Supplier<Future<HttpCall.Answer>> alone) implements Outbox.Call {
    @Override
    public boolean fitsBatch() {
        return true;
    }

    @Override
    public boolean isWanted() {
        return true;
    }

    @Override
    public long patienceMillis() {
        return Duration.ofMinutes(1).toMillis();
    }

    @Override
    public Future<HttpCall.Answer> sendAlone() {
        return alone.get();
    }

    @Override
    public byte[] send(String requestId, int batchBytes, Runnable abandon) {
        return "{}".getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void returned() {}

    @Override
    public void answered(HttpCall.Answer answer) {}

    @Override
    public void failed(Throwable failure) {}
}
