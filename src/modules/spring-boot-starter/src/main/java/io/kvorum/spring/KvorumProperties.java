package io.kvorum.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties under kvorum. An unknown property fails startup, because a misspelling could otherwise mean
 * localhost or no TLS.
 *
 * @param endpoints Nodes to connect to, as host:port or URL, in the order in which they are tried.
 * @param token Token or JWT of an account.
 * @param tokenFile File that contains the token. It may change while the application is running.
 * @param timeout Timeout for a whole request, including failover.
 * @param connectTimeout Timeout for opening a connection.
 * @param connections Maximum number of connections per node.
 * @param r Number of replicas that must respond to a read: one, quorum, all, or a number. Defaults to the cluster's
 *     setting.
 * @param w Number of replicas that must acknowledge a write: one, quorum, all, or a number. Defaults to the cluster's
 *     setting.
 * @param ssl TLS settings for connections to the nodes.
 * @param session HTTP session settings.
 * @param cache Cache settings.
 * @param config Settings for imported configuration.
 * @param retryWrites Whether to retry a write whose outcome is unknown, using an id.
 * @param discover Whether to also use the other members of the cluster, at their advertised addresses.
 */
@ConfigurationProperties(prefix = "kvorum", ignoreUnknownFields = false)
public record KvorumProperties(
        @DefaultValue("localhost:8080") List<String> endpoints,
        String token,
        Path tokenFile,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("1s") Duration connectTimeout,
        @DefaultValue("32") int connections,
        String r,
        String w,
        @DefaultValue Ssl ssl,
        @DefaultValue Session session,
        @DefaultValue @NestedConfigurationProperty KvorumCacheProperties cache,
        @DefaultValue @NestedConfigurationProperty KvorumConfigProperties config,
        @DefaultValue("true") boolean retryWrites,
        @DefaultValue("false") boolean discover) {

    /**
     * TLS settings, as either an SSL bundle or PEM files. With either, host:port means HTTPS.
     *
     * @param bundle Name of an SSL bundle with the CAs to trust and, optionally, a client certificate.
     * @param authorities PEM file with the CA certificates to trust. Defaults to those of the JDK.
     * @param certificate PEM file with a client certificate and its chain.
     * @param key PEM file with the unencrypted private key of the client certificate.
     */
    public record Ssl(String bundle, Path authorities, Path certificate, Path key) {}

    /**
     * Spring Session settings.
     *
     * @param enabled Whether to store HTTP sessions in Kvorum. Enabled by default, unless another Spring Session store
     *     is on the class path.
     * @param namespace Namespace of the sessions. Applications with the same namespace share their sessions, and
     *     therefore their logins. Defaults to spring.application.name.
     * @param allowedClasses Additional classes that a session may contain: com.shop.Cart, com.shop.* for a package, or
     *     com.shop.** to include its subpackages.
     * @param saveMode Which attributes are checked for changes. With on-get-attribute or always, objects that are
     *     modified in place are saved too.
     * @param events Settings for session created, deleted and expired events.
     * @param secret Random secrets of at least 32 characters, without which sessions do not start. The first encrypts
     *     session ids and attributes, and any of them can decrypt. If the first is "none", sessions are not encrypted.
     */
    public record Session(
            Boolean enabled,
            String namespace,
            @DefaultValue List<String> allowedClasses,
            @DefaultValue("on-set-attribute") SaveMode saveMode,
            @DefaultValue Events events,
            @DefaultValue List<String> secret) {

        /** Returns a description that omits the secrets. */
        @Override
        public String toString() {
            return "Session[enabled=" + enabled + ", namespace=" + namespace + ", allowedClasses=" + allowedClasses
                    + ", saveMode=" + saveMode + ", events=" + events + "]";
        }

        /** The save modes of Spring Session, whose own enum may be missing from the class path. */
        public enum SaveMode {
            /** Saves changes to attributes that were set. */
            ON_SET_ATTRIBUTE,
            /** Also saves changes to attributes that were only read. */
            ON_GET_ATTRIBUTE,
            /** The same as on-get-attribute, because an attribute that was not read cannot have changed. */
            ALWAYS
        }

        /**
         * Session event settings.
         *
         * @param enabled Whether this server publishes session events. Enabled by default if it has a listener for
         *     them.
         * @param maxMemory Maximum heap for the sessions that this server tracks in order to publish their deletion or
         *     expiry.
         */
        public record Events(
                Boolean enabled, @DefaultValue("64MB") DataSize maxMemory) {
            /** Rejects a size below 1MB, which usually means that the unit is missing. */
            public Events {
                if (maxMemory.toMegabytes() < 1) {
                    throw new IllegalArgumentException(
                            "kvorum.session.events.max-memory must be at least 1MB, got " + maxMemory);
                }
            }
        }
    }

    /** Returns a description that omits the token, and the endpoints in case they contain a password. */
    @Override
    public String toString() {
        return "KvorumProperties[timeout=" + timeout + ", ssl=" + ssl + ", session=" + session + "]";
    }
}
