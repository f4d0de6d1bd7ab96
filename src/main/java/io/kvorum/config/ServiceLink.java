package io.kvorum.config;

import java.util.regex.Pattern;

/**
 * Recognizes the variables that Kubernetes injects into each pod for a Service named {@code kvorum} or {@code kvorum-<anything>}. They look
 * like settings, but are not.
 */
final class ServiceLink {
    private static final String SERVICE = ConfigLoader.ENV_PREFIX + "([A-Z0-9_]+_)?";
    private static final Pattern ADDRESS = Pattern.compile(SERVICE + "SERVICE_(HOST|PORT(_[A-Z0-9_]+)?)");
    private static final Pattern PORT = Pattern.compile(SERVICE + "PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?");
    /** A service named kvorum-http produces {@code KVORUM_HTTP_PORT}, which is also a setting. Only the value tells them apart. */
    private static final Pattern FIRST_PORT = Pattern.compile(SERVICE + "PORT");

    private static final Pattern URL = Pattern.compile("(tcp|udp|sctp)://.+:[0-9]+");

    private ServiceLink() {}

    static boolean isOne(String variable, String text) {
        return ADDRESS.matcher(variable).matches()
                || PORT.matcher(variable).matches()
                || (FIRST_PORT.matcher(variable).matches() && URL.matcher(text).matches());
    }
}
