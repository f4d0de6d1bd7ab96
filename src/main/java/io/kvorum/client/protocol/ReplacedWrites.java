package io.kvorum.client.protocol;

import io.kvorum.request.AnswerJson;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.version.Attributes;
import io.kvorum.version.ContextToken;
import io.vertx.core.buffer.Buffer;

/** Makes the response to a put or delete that no node answered, and that a later write of the client has replaced. */
public final class ReplacedWrites {
    private ReplacedWrites() {}

    /** The body that a node sends for a repeat that was replaced at once. */
    public static Buffer body(KvRequest request, RetryableWrite write) {
        WriteAnswer answer = write.succeedAsReplaced(request.value(), Attributes.NONE);
        String context = ContextToken.of(answer.versioned()).encode(request.key());
        return Buffer.buffer(
                request.operation() == Operation.DELETE
                        ? AnswerJson.deleted(answer, context)
                        : AnswerJson.writtenWithETag(
                                answer, context, request.options().has(RequestFields.RETURN_BODY)));
    }
}
