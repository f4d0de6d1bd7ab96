package io.kvorum.client.connection;

import io.kvorum.runtime.dns.AddressCache.Target;
import io.vertx.core.http.RequestOptions;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a node, or of a proxy in front of nodes.
 *
 * @param host a name or an IP address. An IPv6 address keeps its brackets, which the Host header needs
 * @param prefix the path before the routes, without a trailing slash; empty if there is none
 */
public record Endpoint(boolean ssl, String host, int port, String prefix) {
    private static final Pattern UNDERSCORED =
            Pattern.compile("([A-Za-z0-9][A-Za-z0-9.-]*_[A-Za-z0-9._-]*)(?::([0-9]{1,5}))?");

    /**
     * Parses {@code host:port} or {@code http[s]://host[:port][/prefix]}.
     *
     * @throws IllegalArgumentException with a message that shows the valid forms
     */
    public static Endpoint parse(String text) {
        return parse(text, false);
    }

    /**
     * Parses a URL or {@code host:port}.
     *
     * @param impliesTls whether {@code host:port} means https
     */
    public static Endpoint parse(String text, boolean impliesTls) {
        try {
            URI uri = new URI(text.contains("://") ? text : (impliesTls ? "https://" : "http://") + text);
            boolean ssl = "https".equalsIgnoreCase(uri.getScheme());
            boolean known = ssl || "http".equalsIgnoreCase(uri.getScheme());
            boolean plain = uri.getRawUserInfo() == null && uri.getRawQuery() == null && uri.getRawFragment() == null;
            if (!known || !plain || uri.getRawAuthority() == null) {
                throw malformed(text);
            }
            // URI does not accept host names with an underscore, which containers often have.
            Matcher named = UNDERSCORED.matcher(uri.getRawAuthority());
            String host = named.matches() ? named.group(1) : uri.getHost();
            int given = named.matches() && named.group(2) != null ? Integer.parseInt(named.group(2)) : uri.getPort();
            if (host == null || given == 0 || given > 65535) {
                throw malformed(text);
            }
            int port = given < 0 ? (ssl ? 443 : 80) : given;
            String path = uri.getRawPath();
            int end = path.length();
            while (end > 0 && path.charAt(end - 1) == '/') {
                end--;
            }
            return new Endpoint(ssl, host, port, path.substring(0, end));
        } catch (URISyntaxException e) {
            throw malformed(text);
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException(
                "An endpoint must look like localhost:8080 or http://localhost:8080, got \"" + withoutSecrets(text)
                        + "\"" + (text.contains("@") ? "; authenticate with a token, not a password" : ""));
    }

    /** Masks the parts of a URL in which people put passwords and tokens. */
    public static String withoutSecrets(String text) {
        return text.replaceFirst("(?s)^(\\w+://)?.*@", "$1***@").replaceFirst("(?s)([?#]).+", "$1***");
    }

    /** The key of this endpoint's addresses in the DNS cache. */
    public Target target() {
        return new Target(host, port);
    }

    /** Returns new options for a request to this endpoint, which still lack the URI. */
    public RequestOptions newRequest() {
        return new RequestOptions().setHost(host).setPort(port).setSsl(ssl);
    }

    @Override
    public String toString() {
        return (ssl ? "https://" : "http://") + host + ":" + port + prefix;
    }
}
