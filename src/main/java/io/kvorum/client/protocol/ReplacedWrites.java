package io.kvorum.client.protocol;

import io.kvorum.request.AnswerJson;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.WriteAnswer;
import io.kvorum.request.retry.RetryableWrite;
import io.kvorum.version.Attributes;
import io.kvorum.version.ContextToken;
import io.vertx.core.buffer.Buffer;

/**
 * The response that the client makes up for a put or delete that got none from a node, and that a later write of the
 * client has replaced.
 */
public final class ReplacedWrites {
    private ReplacedWrites() {}

    /** Returns the body that a node would send for a retried write that was replaced at once. */
    public static Buffer body(KvRequest request, RetryableWrite write) {
        WriteAnswer answer = write.succeedAsReplaced(request.value(), Attributes.NONE);
        String context = ContextToken.of(answer.versioned()).encode(request.key());
        return Buffer.buffer(
                request.operation() == Operation.DELETE
                        ? AnswerJson.deleted(answer, context)
                        : AnswerJson.writtenWithETag(
                                answer, context, request.options().isTrue(RequestFields.RETURN_BODY)));
    }
}
