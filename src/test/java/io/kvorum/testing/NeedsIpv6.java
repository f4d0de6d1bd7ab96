package io.kvorum.testing;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Skips a test where IPv6 is turned off, as in many containers. */
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsIpv6.Condition.class)
public @interface NeedsIpv6 {
    final class Condition implements ExecutionCondition {
        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress(InetAddress.getAllByName("::1")[0], 0));
                return ConditionEvaluationResult.enabled("::1 is local");
            } catch (IOException e) {
                return ConditionEvaluationResult.disabled("The test needs IPv6 on loopback: " + e);
            }
        }
    }
}
