package io.kvorum.config;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A host and a port, written {@code host:port}. This class never resolves names.
 *
 * @param host a name, an IPv4 literal, or an IPv6 literal without brackets
 * @param port 0..65535; 0 means any free port, and is valid only for binding
 */
public record Address(String host, int port) {
    /** The syntax of a host; a fully qualified name may end with a dot. The numbers in IP literals are checked separately. */
    static final String HOST_PATTERN = "[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9.])?";

    private static final String SCHEME = "http://";

    /** The syntax of an address. */
    static final String PATTERN = "^(" + SCHEME + ")?(\\[[0-9A-Fa-f:.]{2,45}\\]|" + HOST_PATTERN + ")?:[0-9]{1,5}/?$";

    /** The IPv4 loopback address. */
    public static final String LOOPBACK = "127.0.0.1";

    private static final Pattern NAME = Pattern.compile(HOST_PATTERN);
    private static final Pattern DIGITS_AND_DOTS = Pattern.compile("[0-9.]+");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f:.]{2,45}");
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");

    /**
     * @throws IllegalArgumentException when the host or port is not valid; the message says which and why
     */
    public Address {
        if (!isHost(host)) {
            throw new IllegalArgumentException(ConfigType.show(host) + " is not a host name or an IP address");
        }
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("port " + port + (port < 0 ? " is negative" : " is greater than 65535"));
        }
    }

    /**
     * Reads {@code host:port}, {@code [ipv6]:port} or {@code :port}, which means loopback. It may be written as a URL, {@code
     * http://host:port/}.
     *
     * @throws IllegalArgumentException when it is none of these; the message says why
     */
    public static Address parse(String url) {
        String text =
                url.substring(url.startsWith(SCHEME) ? SCHEME.length() : 0).replaceFirst("/$", "");
        if (text.contains("://")) {
            throw new IllegalArgumentException("expected host:port; remove the scheme");
        }
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("the port is missing");
        }
        String port = text.substring(colon + 1);
        if (!PORT.matcher(port).matches()) {
            throw new IllegalArgumentException(ConfigType.show(port) + " is not a port number");
        }
        String host = text.substring(0, colon);
        if (host.isEmpty()) {
            host = LOOPBACK;
        } else if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
            if (!host.contains(":")) {
                throw new IllegalArgumentException("brackets are allowed only around IPv6 addresses");
            }
        } else if (host.contains(":")) {
            throw new IllegalArgumentException("an IPv6 address needs brackets, as in [::1]:8080");
        }
        return new Address(host, Integer.parseInt(port));
    }

    /** Whether this is a host name, an IPv4 literal, or an IPv6 literal without brackets. */
    public static boolean isHost(String host) {
        if (host.contains(":")) {
            return isIpv6(host);
        }
        // A name of digits and dots would be taken for an address by every resolver.
        return DIGITS_AND_DOTS.matcher(host).matches()
                ? NetUtil.isValidIpV4Address(host)
                : NAME.matcher(host).matches() && !host.contains("..");
    }

    /** Whether the host is a loopback address or {@code localhost}. Names are not resolved. */
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || (host.startsWith("127.") && NetUtil.isValidIpV4Address(host))
                || (isIpv6(host) && ipv6(host).isLoopbackAddress());
    }

    /** Whether the host means all interfaces, which a server can bind to but a client cannot connect to. */
    public static boolean isWildcard(String host) {
        return host.equals("0.0.0.0") || (isIpv6(host) && ipv6(host).isAnyLocalAddress());
    }

    /** Whether both certainly name the same socket. Names are not resolved, so false proves nothing. */
    public boolean sameAs(Address other) {
        return port == other.port && canonical(host).equals(canonical(other.host));
    }

    private static String canonical(String host) {
        String lower =
                host.substring(0, host.length() - (host.endsWith(".") ? 1 : 0)).toLowerCase(Locale.ROOT);
        return lower.equals("localhost")
                ? LOOPBACK
                : lower.contains(":") ? ipv6(lower).getHostAddress() : lower;
    }

    private static boolean isIpv6(String host) {
        return host.contains(":") && IPV6.matcher(host).matches() && ipv6(host) != null;
    }

    /** Parses an IPv6 literal; returns null if it is malformed. The brackets prevent a DNS lookup. */
    private static InetAddress ipv6(String host) {
        try {
            return InetAddress.getByName("[" + host + "]");
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** {@code host:port}, with brackets around an IPv6 literal. */
    @Override
    public String toString() {
        return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
    }
}
