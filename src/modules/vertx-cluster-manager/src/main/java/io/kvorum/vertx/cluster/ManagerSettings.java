package io.kvorum.vertx.cluster;

import io.kvorum.client.KvClientOptions;
import io.kvorum.config.KvorumConfig;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of the cluster manager, which the manual describes.
 *
 * @param host null to let Vert.x choose
 * @param node null unless the manager runs a node
 */
record ManagerSettings(
        KvClientOptions client,
        String clusterName,
        String host,
        Duration memberTimeout,
        Duration joinTimeout,
        LockTerms lockTerms,
        KvorumConfig node,
        List<String> allowedClasses) {
    /** Long enough for a member to keep its locks through a pause of 15 seconds, see {@link HeartbeatLease}. */
    static final Duration DEFAULT_MEMBER_TIMEOUT = Duration.ofSeconds(20);

    private static final String PROPERTY_PREFIX = "vertx.kvorum.";
    private static final String VARIABLE_PREFIX = "VERTX_KVORUM_";
    private static final List<String> NAMES =
            List.of("clusterName", "host", "memberTimeoutMs", "joinTimeoutMs", "lockLeaseMs", "allowedClasses", "node");

    /** Stands for the endpoints of the manager's own node, whose port may be unknown until it runs. */
    private static final String OWN_NODE = "node.invalid:1";

    /** The variables, with their values, that Kubernetes gives each pod for a service whose name begins with vertx-kvorum. */
    private static final Pattern SERVICE_LINK = Pattern.compile(VARIABLE_PREFIX
            + "(\\w+_)?((SERVICE_(HOST|PORT\\w*)|PORT_\\d+_(TCP|UDP|SCTP)\\w*)=|PORT=(tcp|udp|sctp)://).*");

    /** A name is part of every key, and must not reach into those of another cluster. */
    private static final Pattern CLUSTER_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    private static final Pattern WORD_BREAK = Pattern.compile("_([a-z])");

    /** The rewrite of all of a member's segments queues at once. */
    private static final int MIN_WAIT_QUEUE = 10_000;

    /** Collects the settings from variables such as VERTX_KVORUM_TOKEN_FILE, and properties such as vertx.kvorum.tokenFile, which win. */
    static JsonObject collect(Map<String, String> environment, Properties properties) {
        JsonObject json = new JsonObject();
        environment.forEach((name, value) -> {
            if (name.startsWith(VARIABLE_PREFIX)
                    && !value.isEmpty()
                    && !SERVICE_LINK.matcher(name + "=" + value).matches()) {
                String words = name.substring(VARIABLE_PREFIX.length()).toLowerCase(Locale.ROOT);
                json.put(
                        WORD_BREAK.matcher(words).replaceAll(next -> next.group(1)
                                .toUpperCase(Locale.ROOT)),
                        value);
            }
        });
        properties.stringPropertyNames().stream()
                .filter(name -> name.startsWith(PROPERTY_PREFIX))
                .forEach(name -> json.put(name.substring(PROPERTY_PREFIX.length()), properties.getProperty(name)));
        return json;
    }

    /** @param client null if the client's settings are in the JSON too */
    static ManagerSettings of(KvClientOptions client, JsonObject json) {
        JsonObject others = json.copy();
        NAMES.forEach(others::remove);
        if (client != null && !others.isEmpty()) {
            throw new IllegalArgumentException("The cluster manager has no setting " + others.fieldNames()
                    + ". Beside KvClientOptions it takes " + NAMES);
        }
        Object node = json.getValue("node");
        if (node != null && !others.containsKey("endpoints")) {
            others.put("endpoints", OWN_NODE);
        }
        Duration lockLease = duration(json, "lockLeaseMs", null, 5);
        KvClientOptions options = client != null ? client : client(others);
        String clusterName = Objects.toString(json.getValue("clusterName"), "vertx");
        if (!CLUSTER_NAME.matcher(clusterName).matches()) {
            throw new IllegalArgumentException(
                    "clusterName must be 1 to 64 letters, digits, dots, hyphens or underscores, got "
                            + ManagerJson.text(clusterName));
        }
        return new ManagerSettings(
                options.batching(true).waitQueue(Math.max(MIN_WAIT_QUEUE, options.waitQueue())),
                clusterName,
                Objects.toString(json.getValue("host"), null),
                duration(json, "memberTimeoutMs", DEFAULT_MEMBER_TIMEOUT, 5),
                duration(json, "joinTimeoutMs", Duration.ofMinutes(node == null ? 10 : 60), 60),
                lockLease == null ? LockTerms.DEFAULT : LockTerms.explicit(lockLease.toMillis()),
                node == null ? null : EmbeddedNode.config(node, System.getenv()),
                names(json.getValue("allowedClasses", "")));
    }

    /** Returns the settings with these endpoints, unless they name their own. */
    ManagerSettings withDefaultEndpoints(List<String> endpoints) {
        if (!client.endpoints().equals(List.of(OWN_NODE))) {
            return this;
        }
        KvClientOptions options = KvClientOptions.fromJson(client.toJson().put("endpoints", new JsonArray(endpoints)))
                .credentials(client.credentials());
        return new ManagerSettings(
                options, clusterName, host, memberTimeout, joinTimeout, lockTerms, node, allowedClasses);
    }

    private static KvClientOptions client(JsonObject json) {
        if (!json.containsKey("endpoints")) {
            throw new IllegalArgumentException(
                    "Kvorum's cluster manager needs the addresses of Kvorum's nodes. Set -D"
                            + PROPERTY_PREFIX + "endpoints=localhost:8080,localhost:8081, or " + VARIABLE_PREFIX
                            + "ENDPOINTS, or pass \"endpoints\" to its constructor. To run a node in this process, set \"node\" instead");
        }
        try {
            return KvClientOptions.fromJson(json);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + " (the cluster manager also takes " + NAMES + ")", e);
        }
    }

    private static Duration duration(JsonObject json, String name, Duration otherwise, int maxMinutes) {
        Object value = json.getValue(name);
        if (value == null) {
            return otherwise;
        }
        String refusal = name + " must be between 1s and " + maxMinutes + "m, in milliseconds or with a unit, got "
                + ManagerJson.applicationText(value);
        Duration duration;
        try {
            // The client's reader of durations, so that all settings take the same forms.
            duration = KvClientOptions.fromJson(
                            JsonObject.of("endpoints", JsonArray.of("localhost:8080"), "timeoutMs", value))
                    .timeout();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal, e);
        }
        if (duration.compareTo(Duration.ofSeconds(1)) < 0 || duration.compareTo(Duration.ofMinutes(maxMinutes)) > 0) {
            throw new IllegalArgumentException(refusal);
        }
        return duration;
    }

    private static List<String> names(Object value) {
        Stream<?> names = value instanceof JsonArray array
                ? array.stream()
                : Stream.of(Objects.toString(value, "").split(","));
        return names.map(name -> String.valueOf(name).strip())
                .filter(name -> !name.isEmpty())
                .toList();
    }
}
