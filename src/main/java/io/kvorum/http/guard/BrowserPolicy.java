package io.kvorum.http.guard;

import io.kvorum.config.HttpConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.netty.util.NetUtil;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The defenses against web pages that try to reach the node through a visitor's browser. Pages from
 * {@code http.origins} are allowed. Immutable.
 */
public final class BrowserPolicy {
    private static final String PREFLIGHT_MAX_AGE_SECONDS = "600";

    /** By default nginx sends the name of its {@code upstream} block, which the user has never typed. */
    private static final String PROXY_ADVICE =
            ". Proxies must forward the original Host header (in nginx, use proxy_set_header Host $host)";

    /** The node's own names, with those of {@code http.hosts}. */
    private final Set<String> hosts;

    /** Whether {@code http.hosts} is set, which turns on the host check for the API. */
    private final boolean listsHosts;

    private final Set<String> origins;

    BrowserPolicy(HttpConfig config) {
        String own = config.advertisedAddress();
        hosts = Stream.concat(config.hosts().stream(), Stream.of("localhost", own.substring(0, own.lastIndexOf(':'))))
                .map(BrowserPolicy::normalizeHost)
                .collect(Collectors.toUnmodifiableSet());
        listsHosts = !config.hosts().isEmpty();
        origins = config.origins().stream().map(BrowserPolicy::normalizeOrigin).collect(Collectors.toUnmodifiableSet());
    }

    private static String normalizeHost(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }

    /** Normalizes a configured origin to the form that browsers send. */
    private static String normalizeOrigin(String configured) {
        String origin = configured.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        return origin.replaceFirst(origin.startsWith("https:") ? ":443$" : ":80$", "");
    }

    /**
     * Refuses a foreign host name if {@code http.hosts} is set, to prevent DNS rebinding. A browser treats a page whose
     * host name has been pointed at this node as one of the node's own pages, and only the name gives it away. An IP
     * address cannot be rebound.
     */
    void requireHost(HttpServerRequest request) {
        if (listsHosts && hasForeignHost(request)) {
            throw new KvorumException(
                    FailureCode.FOREIGN_HOST,
                    "The node does not serve the host name "
                            + request.authority().host() + ". To allow this name, add it to http.hosts"
                            + PROXY_ADVICE);
        }
    }

    /**
     * Refuses a foreign host name even if {@code http.hosts} is empty. Used for the console of a node without accounts.
     */
    void requireOwnHost(HttpServerRequest request) {
        if (hasForeignHost(request)) {
            throw new KvorumException(
                    FailureCode.FOREIGN_HOST,
                    "The console is not available at " + request.authority().host()
                            + " while anonymous access is on. Use an IP address, enable accounts, or list all of the"
                            + " node's host names in http.hosts (the API will then reject other names)"
                            + PROXY_ADVICE);
        }
    }

    private boolean hasForeignHost(HttpServerRequest request) {
        if (request.authority() == null) {
            return false;
        }
        String host = request.authority().host();
        return !hosts.contains(normalizeHost(host))
                && !NetUtil.isValidIpV4Address(host)
                && !NetUtil.isValidIpV6Address(host);
    }

    /** Whether the request comes from a page whose origin is in {@code http.origins}. */
    public boolean hasAllowedOrigin(HttpServerRequest request) {
        String origin = origins.isEmpty() ? null : request.getHeader(HttpHeaders.ORIGIN);
        return origin != null && origins.contains(origin);
    }

    /** Sets the CORS headers that let a page read the response. The request must {@linkplain #hasAllowedOrigin have an allowed origin}. */
    public static void addCorsHeaders(HttpServerRequest request) {
        // Credentials are not allowed: a page must bring its own token, and cannot use its visitor's client
        // certificate.
        request.response()
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, request.getHeader(HttpHeaders.ORIGIN))
                .putHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, "*")
                .putHeader(HttpHeaders.VARY, "Origin");
    }

    /** Whether the request is a CORS preflight. */
    public static boolean isPreflight(HttpServerRequest request) {
        return request.method().equals(HttpMethod.OPTIONS) && request.headers().contains(HttpHeaders.ORIGIN);
    }

    /** Sets the response headers for a CORS preflight from an allowed origin. */
    public static void addPreflightHeaders(HttpServerRequest request, String methods) {
        request.response()
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, methods)
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, *")
                .putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_MAX_AGE_SECONDS);
    }

    /**
     * Refuses a POST from a web page. Any page open in a browser that can reach the node could send one: browsers make
     * a CORS preflight for PUT, PATCH and DELETE, but for a POST only if its headers are unusual. They do add the
     * page's origin to each of these requests.
     */
    public static void requireNoPost(HttpServerRequest request, String pattern) {
        String origin = request.method().equals(HttpMethod.POST) ? request.getHeader(HttpHeaders.ORIGIN) : null;
        if (origin != null) {
            throw new KvorumException(
                    FailureCode.FOREIGN_ORIGIN,
                    "POST " + pattern + " is not allowed from this web page (Origin: " + origin
                            + "). Add the origin to http.origins, or use a client that sends no Origin header");
        }
    }
}
