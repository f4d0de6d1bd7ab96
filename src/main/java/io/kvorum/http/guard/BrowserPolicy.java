package io.kvorum.http.guard;

import io.kvorum.cluster.Member;
import io.kvorum.cluster.Topology;
import io.kvorum.config.HttpConfig;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.netty.util.NetUtil;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The defenses against web pages that try to reach the node through a visitor's browser. Pages from
 * {@code http.origins} are allowed.
 */
public final class BrowserPolicy {
    private static final String PREFLIGHT_MAX_AGE_SECONDS = "600";

    /** By default nginx sends the name of its {@code upstream} block, which the user has never typed. */
    private static final String PROXY_ADVICE =
            ". Proxies must forward the original Host header (in nginx, use proxy_set_header Host $host)";

    /** The names in the node's settings: its own, its seeds' and those of {@code http.hosts}. */
    private final Set<String> hosts;

    private final boolean listsHosts;
    private final boolean isOnLoopback;
    private final Supplier<Topology> topology;
    private final Set<String> origins;

    /** @param topology the current topology; null until the node knows it */
    BrowserPolicy(KvorumConfig config, Supplier<Topology> topology) {
        HttpConfig http = config.http();
        Stream<String> addresses = Stream.concat(
                Stream.of(http.advertisedAddress(), config.cluster().join()).filter(Objects::nonNull),
                config.cluster().peers().stream().map(Member::address));
        this.hosts = Stream.of(Stream.of("localhost"), http.hosts().stream(), addresses.map(BrowserPolicy::hostOf))
                .flatMap(names -> names.map(BrowserPolicy::normalizeHost))
                .collect(Collectors.toUnmodifiableSet());
        this.listsHosts = !http.hosts().isEmpty();
        this.isOnLoopback = !http.listensBeyondLoopback();
        this.topology = topology;
        this.origins =
                http.origins().stream().map(BrowserPolicy::normalizeOrigin).collect(Collectors.toUnmodifiableSet());
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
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
     * Refuses a foreign host name, to prevent DNS rebinding. A browser treats a page whose host name has been pointed at
     * this node as one of the node's own pages, and only the name gives it away. An IP address cannot be rebound,
     * nor can a name under {@code .localhost}, which RFC 6761 reserves for loopback.
     *
     * <p>Without {@code http.hosts}, only a node that loopback alone protects checks the name. Other nodes cannot know
     * the names of the services and load balancers in front of them.
     */
    void requireHost(HttpServerRequest request, boolean allowsAnonymous) {
        if ((listsHosts || (isOnLoopback && allowsAnonymous)) && hasForeignHost(request)) {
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
        String name = normalizeHost(host);
        return !hosts.contains(name)
                && !name.endsWith(".localhost")
                && !NetUtil.isValidIpV4Address(host)
                && !NetUtil.isValidIpV6Address(host)
                && !isInMemberList(name);
    }

    private boolean isInMemberList(String name) {
        Topology members = topology.get();
        return members != null
                && members.nodes().stream()
                        .anyMatch(node -> normalizeHost(hostOf(node.address())).equals(name));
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
