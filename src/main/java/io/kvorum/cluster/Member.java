package io.kvorum.cluster;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node of the cluster, with its address.
 *
 * @param id unique in the cluster: 1 to 64 letters, digits, dots, underscores and hyphens, beginning with a letter or
 *     digit
 * @param address where peers reach the node, as {@code host:port}; an IPv6 host is enclosed in brackets
 */
public record Member(String id, String address) {
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern ADDRESS =
            Pattern.compile("([A-Za-z0-9][A-Za-z0-9._-]{0,252}|\\[(?=[^]]*:)[0-9A-Fa-f:.]{2,45}]):([1-9][0-9]{0,4})");

    /** @throws IllegalArgumentException if the id or the address is malformed; the message says which */
    public Member {
        requireId(id);
        parse(address);
    }

    /**
     * Validates a node id.
     *
     * @throws IllegalArgumentException if the id is malformed; the message describes a valid one
     */
    public static void requireId(String id) {
        if (!isId(id)) {
            throw new IllegalArgumentException(
                    "A node id must be 1 to 64 letters, digits, dots, dashes or underscores, starting with a letter or"
                            + " digit, got " + quoted(id));
        }
    }

    static boolean isId(String text) {
        return text != null && ID.matcher(text).matches();
    }

    /** The host part of the address, without the brackets of an IPv6 host. */
    public String host() {
        String host = parse(address).group(1);
        return host.charAt(0) == '[' ? host.substring(1, host.length() - 1) : host;
    }

    /** The port part of the address, 1..65535. */
    public int port() {
        return Integer.parseInt(parse(address).group(2));
    }

    private static Matcher parse(String address) {
        Matcher matcher = ADDRESS.matcher(address == null ? "" : address);
        if (!matcher.matches() || !isPort(Integer.parseInt(matcher.group(2)))) {
            throw new IllegalArgumentException(
                    "An address must be host:port with a port between 1 and 65535, got " + quoted(address));
        }
        return matcher;
    }

    private static boolean isPort(int number) {
        return number >= 1 && number <= 65535;
    }

    private static String quoted(String text) {
        return text == null ? "nothing" : '"' + text + '"';
    }

    @Override
    public String toString() {
        return id + "=" + address;
    }
}
