package io.kvorum.cli;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;
import io.kvorum.cli.server.Logging;

/**
 * Keeps Logback from reading its XML configuration in a {@code server} process. Parsing it takes a twentieth of a restart, and
 * {@link Logging#configure} replaces the result anyway. Other processes, such as embedding applications, are not affected.
 *
 * <p>Logback loads this class as a service when the first logger is requested.
 */
public final class ServerLogConfigurator extends ContextAwareBase implements Configurator {
    private static volatile boolean server;

    /** Marks this process as a server. */
    static void expectServer() {
        server = true;
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        return server ? ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY : ExecutionStatus.NEUTRAL;
    }
}
