package io.kvorum.config;

import com.fasterxml.jackson.core.json.PackageVersion;
import io.kvorum.text.ListFormat;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.vertx.core.Completable;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Checks that the application has the libraries that Kvorum needs, in versions that fit. Frameworks pin older ones, and builds exclude
 * some. Without this check the first use fails with a {@code LinkageError}, often in the background, that does not say what to do.
 */
public final class Libraries {
    private static final int OLDEST_JACKSON_MINOR = 16;
    private static final Pattern VERSION = Pattern.compile("(?:^|version=)(\\d+)\\.(\\d+)");
    private static final List<String> LACKING = lacking();

    private static final List<Library> OF_CLIENT = List.of(
            new Library("vertx-web-client", "io.vertx.ext.web.client.WebClient"),
            new Library("vertx-web-common", "io.vertx.ext.web.codec.BodyCodec"),
            new Library("hash4j", "com.dynatrace.hash4j.hashing.XXH3_128"));

    private static final List<Library> OF_NODE = List.of(
            new Library("vertx-web", "io.vertx.ext.web.Router"),
            new Library("vertx-auth-common", "io.vertx.ext.auth.User"),
            new Library("jackson-databind", "com.fasterxml.jackson.databind.JsonNode"),
            new Library("jackson-annotations", "com.fasterxml.jackson.annotation.JsonView"),
            new Library("micrometer-core", "io.micrometer.core.instrument.MeterRegistry"),
            new Library("micrometer-registry-prometheus", "io.micrometer.prometheusmetrics.PrometheusConfig"),
            new Library("prometheus-metrics-model", "io.prometheus.metrics.model.registry.PrometheusRegistry"));

    private static final Library JWT = new Library("vertx-auth-jwt", "io.vertx.ext.auth.jwt.JWTAuth");

    /** Set by the first client, because an application may create one for each request. */
    private static final AtomicBoolean IS_CLIENT_CHECKED = new AtomicBoolean();

    /** The artifacts that have passed, which are not checked again. */
    private static final Set<String> FIT = ConcurrentHashMap.newKeySet();

    /** @param className a class that every usable version has. A class literal would pull the library into the client's minimized jar */
    private record Library(String artifact, String className) {}

    private record MinorVersion(int major, int minor) {
        @Override
        public String toString() {
            return major + "." + minor;
        }
    }

    private Libraries() {}

    /**
     * Throws an {@code IllegalStateException} when Vert.x, Netty or Jackson is too old. Any other problem is only logged, once,
     * because a client uses so little of its libraries that it often works anyway.
     */
    public static void requireForClient() {
        requireNewEnough("create the client", "kvorum-client");
        if (IS_CLIENT_CHECKED.compareAndSet(false, true)) {
            try {
                require("Calls of the client may fail", OF_CLIENT);
            } catch (IllegalStateException unfit) {
                LoggerFactory.getLogger(Libraries.class).warn(unfit.getMessage());
            }
        }
    }

    /** Throws an {@code IllegalStateException} when a library of a node is missing or unfit. */
    public static void requireForNode() {
        requireNewEnough("start the node", "kvorum-embedded");
        require("Cannot start the node", OF_CLIENT);
        require("Cannot start the node", OF_NODE);
    }

    /** Throws an {@code IllegalStateException} when the library that verifies JWTs is missing or unfit. */
    public static void requireForJwts() {
        require("Cannot verify JWTs", List.of(JWT));
    }

    private static void require(String consequence, List<Library> libraries) {
        for (Library library : libraries) {
            if (FIT.contains(library.artifact())) {
                continue;
            }
            String refusal = consequence + ": io.kvorum:kvorum requires " + library.artifact();
            if (library.artifact().startsWith("vertx-")) {
                requireFitForCore(library.artifact(), refusal);
            }
            try {
                Class.forName(library.className(), false, Libraries.class.getClassLoader());
            } catch (ClassNotFoundException | LinkageError e) {
                throw new IllegalStateException(
                        refusal + ", which is missing from the classpath or too old."
                                + " Remove its exclusion or pinned version from your build.",
                        e);
            }
            FIT.add(library.artifact());
        }
    }

    /** A module runs on a newer minor version of vertx-core, but not on an older one, as in a build that pins only vertx-core. */
    private static void requireFitForCore(String artifact, String refusal) {
        MinorVersion core = versionIn("META-INF/vertx/vertx-version.txt");
        MinorVersion module = versionIn("META-INF/maven/io.vertx/" + artifact + "/pom.properties");
        if (core != null && module != null && (module.major() != core.major() || module.minor() > core.minor())) {
            throw new IllegalStateException(refusal + " " + core + " to match vertx-core, but the classpath has "
                    + module + ". Import the BOM vertx-stack-depchain to align all Vert.x modules.");
        }
    }

    /** Returns null if the resource is absent, as in a fat jar. Relocated jars rewrite both paths, and so ignore the application's. */
    private static MinorVersion versionIn(String path) {
        try (InputStream resource = Libraries.class.getClassLoader().getResourceAsStream(path)) {
            Matcher version = VERSION.matcher(
                    resource == null ? "" : new String(resource.readAllBytes(), StandardCharsets.UTF_8));
            return version.find()
                    ? new MinorVersion(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)))
                    : null;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + path, e);
        }
    }

    private static void requireNewEnough(String action, String artifact) {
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
