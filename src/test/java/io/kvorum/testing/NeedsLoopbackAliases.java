package io.kvorum.testing;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips a test on systems that do not route all of 127.0.0.0/8 to loopback, such as macOS. */
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsLoopbackAliases.Condition.class)
public @interface NeedsLoopbackAliases {
    /** Probes an unusual address, because developers often add an alias for 127.0.0.2 only. */
    final class Condition implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress("127.0.8.9", 0));
                return ConditionEvaluationResult.enabled("All of 127.0.0.0/8 is local");
            } catch (IOException e) {
                return ConditionEvaluationResult.disabled(
                        "The test needs 127.0.0.2 and the addresses above it, which this system lacks: " + e);
            }
        }
    }
}
