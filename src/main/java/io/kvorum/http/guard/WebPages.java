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

/** What keeps a web page from using its reader's way to the node, unless {@code http.origins} names it. Immutable. */
public final class WebPages {
    private static final String REMEMBERED_SECONDS = "600";

    /** By default nginx sends the name of its {@code upstream} block, which the user has never typed. */
    private static final String BEHIND_A_PROXY =
            ". Proxies must forward the original Host header (in nginx, use proxy_set_header Host $host)";

    /** The node's own names, with those of {@code http.hosts}. */
    private final Set<String> hosts;

    private final boolean listsHosts;
    private final Set<String> origins;

    WebPages(HttpConfig config) {
        String own = config.advertisedAddress();
        hosts = Stream.concat(config.hosts().stream(), Stream.of("localhost", own.substring(0, own.lastIndexOf(':'))))
                .map(WebPages::host)
                .collect(Collectors.toUnmodifiableSet());
        listsHosts = !config.hosts().isEmpty();
        origins = config.origins().stream().map(WebPages::origin).collect(Collectors.toUnmodifiableSet());
    }

    private static String host(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name).toLowerCase(Locale.ROOT);
    }

    /** As browsers spell it. */
    private static String origin(String typed) {
        String origin = typed.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        return origin.replaceFirst(origin.startsWith("https:") ? ":443$" : ":80$", "");
    }

    /**
     * A page whose own name is made to lead here counts for the browser as one of the node's (DNS rebinding). Only that name gives
     * it away; an IP address cannot be made to lead elsewhere.
     */
    void requireHost(HttpServerRequest request) {
        if (listsHosts && hasForeignHost(request)) {
            throw new KvorumException(
                    FailureCode.FOREIGN_HOST,
                    "The node does not serve the host name "
                            + request.authority().host() + ". To allow this name, add it to http.hosts"
                            + BEHIND_A_PROXY);
        }
    }

    /** The same for the console of a node without accounts, which takes no foreign name even when {@code http.hosts} is empty. */
    void requireOwnHost(HttpServerRequest request) {
        if (hasForeignHost(request)) {
            throw new KvorumException(
                    FailureCode.FOREIGN_HOST,
                    "The console is not available at " + request.authority().host()
                            + " while anonymous access is on. Use an IP address, enable accounts, or list all of the"
                            + " node's host names in http.hosts (the API will then reject other names)"
                            + BEHIND_A_PROXY);
        }
    }

    private boolean hasForeignHost(HttpServerRequest request) {
        if (request.authority() == null) {
            return false;
        }
        String host = request.authority().host();
        return !hosts.contains(host(host)) && !NetUtil.isValidIpV4Address(host) && !NetUtil.isValidIpV6Address(host);
    }

    /** Whether a page that is named sent the request; it is told that it may read the answer, whatever that will be. */
    public boolean welcome(HttpServerRequest request) {
        String origin = origins.isEmpty() ? null : request.getHeader(HttpHeaders.ORIGIN);
        if (origin == null || !origins.contains(origin)) {
            return false;
        }
        // Without leave for credentials: a page brings its token, and gets nothing of its reader's certificate.
        request.response()
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                .putHeader(HttpHeaders.ACCESS_CONTROL_EXPOSE_HEADERS, "*")
                .putHeader(HttpHeaders.VARY, "Origin");
        return true;
    }

    /** Whether a browser asks what a page may send. */
    public static boolean asksBeforehand(HttpServerRequest request) {
        return request.method().equals(HttpMethod.OPTIONS) && request.headers().contains(HttpHeaders.ORIGIN);
    }

    /** Sets the headers for a browser that asks beforehand what a welcome page may send. */
    public static void allow(HttpServerRequest request, String methods) {
        request.response()
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_METHODS, methods)
                .putHeader(HttpHeaders.ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, *")
                .putHeader(HttpHeaders.ACCESS_CONTROL_MAX_AGE, REMEMBERED_SECONDS);
    }

    /**
     * Any page that somebody looks at near the node may send it a POST: browsers ask beforehand (CORS) for PUT, PATCH and DELETE, and
     * for a POST only when its headers are unusual. They add where the page is from to each.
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
