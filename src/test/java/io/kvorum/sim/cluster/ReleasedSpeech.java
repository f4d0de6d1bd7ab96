package io.kvorum.sim.cluster;

import io.kvorum.peer.Wire;
import io.kvorum.protocol.InternalHeaders;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.TreeMap;

/** Calls and replies between the released build and any other: it says nothing of levels, and hears nothing of them. */
final class ReleasedSpeech {
    private ReleasedSpeech() {}

    static Wire.Call of(Wire.Call call) {
        Map<String, String> headers = new TreeMap<>(call.headers());
        headers.remove(InternalHeaders.LEVEL);
        return new Wire.Call(
                call.method(),
                call.address(),
                call.path(),
                headers,
                call.contentType(),
                call.body(),
                call.timeoutMillis());
    }

    static Wire.Reply of(Wire.Reply reply) {
        return new Wire.Reply() {
            @Override
            public int status() {
                return reply.status();
            }

            @Override
            public String header(String name) {
                return name.equals(InternalHeaders.LEVEL) ? null : reply.header(name);
            }

            @Override
            public Buffer body() {
                return reply.body();
            }
        };
    }
}
