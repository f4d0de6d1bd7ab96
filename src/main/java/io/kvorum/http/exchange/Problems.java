package io.kvorum.http.exchange;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.auth.TokenFault;
import io.kvorum.json.JsonBytes;
import io.kvorum.json.JsonLines;
import io.kvorum.request.ProblemJson;
import io.vertx.core.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The translation of failures into error responses with problem documents. */
public final class Problems {
    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);
    private static final CharSequence CONTENT_TYPE = HttpHeaders.createOptimized("application/problem+json");
    private static final CharSequence RETRY_AFTER = HttpHeaders.createOptimized("Retry-After");
    private static final int UNAVAILABLE = 503;

    private Problems() {}

    /** Builds the error response for a failed exchange. */
    public static Answer answer(Exchange exchange, KvorumException problem) {
        if (problem.code() == FailureCode.UNAUTHENTICATED) {
            // This error (RFC 6750, section 3.1) makes OAuth libraries fetch a new token.
            String error = TokenFault.isCauseOf(problem) ? ", error=\"invalid_token\"" : "";
            exchange.putHeader("WWW-Authenticate", "Bearer realm=\"kvorum\"" + error);
        }
        if (problem.code().status() == UNAVAILABLE || problem.code() == FailureCode.TOO_MANY_FAILED_LOGINS) {
            exchange.putHeader(RETRY_AFTER, "1");
        }
        byte[] body = ProblemJson.encode(problem, exchange.requestId(), exchange.mayWrite());
        return Answer.of(problem.code().status(), CONTENT_TYPE, body);
    }

    /** Builds the error line that ends a streamed body after a failure. */
    public static byte[] line(Exchange exchange, KvorumException problem) {
        byte[] document = JsonLines.inOneLine(ProblemJson.encode(problem, exchange.requestId(), exchange.mayWrite()));
        return JsonBytes.line(json -> {
            json.writeFieldName("error");
            json.writeRawValue(new String(document, StandardCharsets.UTF_8).strip());
        });
    }

    /** Returns the failure in a form that clients may see. An unexpected failure is logged under the request's id. */
    public static KvorumException toClientFailure(Exchange exchange, Throwable failure) {
        if (failure instanceof KvorumException expected && expected.code() != FailureCode.INTERNAL) {
            return expected;
        }
        LOG.error(
                "Request {} ({} {}{}) failed",
                exchange.requestId(),
                exchange.method(),
                exchange.pattern(),
                exchange.traceField(),
                failure);
        return new KvorumException(
                FailureCode.INTERNAL, "Internal error; search the node's log for request id " + exchange.requestId());
    }
}
