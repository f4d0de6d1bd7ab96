package io.kvorum.testing;

import io.kvorum.quorum.QuorumLevel;
import io.kvorum.request.ReadRequest;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Value;

/** Builds read and write requests for tests. A null quorum level or context leaves that option unset. */
public final class Requests {
    private Requests() {}

    public static ReadRequest read(String key, QuorumLevel r, long deadlineNanos) {
        return new ReadRequest(key, RequestOptions.NONE.with(RequestFields.R, r), deadlineNanos);
    }

    public static WriteRequest write(
            String key, Value value, ContextToken context, QuorumLevel w, long deadlineNanos, boolean forwarded) {
        RequestOptions options =
                RequestOptions.NONE.with(RequestFields.CONTEXT, context).with(RequestFields.W, w);
        return write(key, value, options, deadlineNanos, forwarded);
    }

    /** Builds a write for a generated workload: a put if there is a value, a patch if the options call for one, or else a delete. */
    public static WriteRequest write(
            String key, Value value, RequestOptions options, long deadlineNanos, boolean forwarded) {
        WriteRequest request;
        if (value != null) {
            request = WriteRequest.put(key, value, options, deadlineNanos);
        } else if (options.contains(RequestFields.ADD)
                || options.contains(RequestFields.RATE)
                || options.contains(RequestFields.TTL)
                || options.contains(RequestFields.EXPIRES)) {
            request = WriteRequest.patch(key, options, deadlineNanos);
        } else {
            request = WriteRequest.delete(key, options, deadlineNanos);
        }
        return forwarded ? request.asForwarded() : request;
    }
}
