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

/** Skips a test on systems where not all of 127.0.0.0/8 belongs to the machine, such as macOS. */
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsLoopbackAliases.Condition.class)
public @interface NeedsLoopbackAliases {
    /** Tries an unusual address, because people often add 127.0.0.2 alone by hand. */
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
