package io.kvorum.config;

import com.fasterxml.jackson.core.json.PackageVersion;
import io.kvorum.text.ListFormat;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.vertx.core.Completable;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Checks that the application's libraries are new enough. Frameworks pin older ones, and without this check the first use fails with a
 * {@code NoClassDefFoundError} that does not say what to do.
 */
public final class Libraries {
    private static final int OLDEST_JACKSON_MINOR = 16;
    private static final List<String> LACKING = lacking();

    private Libraries() {}

    /** Throws an {@code IllegalStateException} when a library is too old for the client. */
    public static void requireForClient() {
        require("create the client", "kvorum-client");
    }

    /** Throws an {@code IllegalStateException} when a library is too old for a node. */
    public static void requireForNode() {
        require("start the node", "kvorum-embedded");
    }

    private static void require(String action, String artifact) {
        if (!LACKING.isEmpty()) {
            throw new IllegalStateException("Cannot " + action
                    + ": the classpath has incompatible library versions. io.kvorum:kvorum requires "
                    + ListFormat.format(LACKING) + ". To avoid the conflict, depend on io.kvorum:" + artifact
                    + " instead.");
        }
    }

    /** Lists the missing library versions. Probes classes that old versions also have, because an old jar may shadow a new one. */
    private static List<String> lacking() {
        List<String> lacking = new ArrayList<>();
        if (!holds(() -> Completable.class.isAssignableFrom(Promise.class))) {
            lacking.add("Vert.x 5");
        }
        if (!holds(() -> ThreadAwareExecutor.class.isAssignableFrom(EventExecutor.class))) {
            lacking.add("Netty 4.2");
        } else if (!holds(() -> HttpHeaders.ACCEPT != null)) {
            lacking.add("a Netty version that is compatible with Vert.x");
        }
        if (!holds(() -> PackageVersion.VERSION.getMinorVersion() >= OLDEST_JACKSON_MINOR)) {
            lacking.add("Jackson 2." + OLDEST_JACKSON_MINOR + " or newer");
        }
        return List.copyOf(lacking);
    }

    private static boolean holds(BooleanSupplier probe) {
        try {
            return probe.getAsBoolean();
        } catch (LinkageError missing) {
            return false;
        }
    }
}
