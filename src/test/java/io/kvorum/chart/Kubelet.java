package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.SteadyClients;
import io.kvorum.testing.TestAccounts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Plays the kubelet, the name server and the service for clients in one namespace. Clients use the ready pods all the time. */
final class Kubelet implements AutoCloseable {
    private static final int MAX_NODES = 5;
    /** A new pod gets the address that was freed last, so it gets one that another pod had. */
    static final List<String> ADDRESSES = IntStream.rangeClosed(1, MAX_NODES + 1)
            .mapToObj(last -> "127.0.8." + last)
            .toList();

    private final Containers containers;
    private final List<String> zones;
    private final Function<String, NodeApi> client;
    private final SteadyClients clients = new SteadyClients("chart/", List.of());
    private final Map<String, Pod> byUid = new HashMap<>();
    /** By ordinal, and then the free one. */
    private final List<String> addresses = new ArrayList<>(ADDRESSES);
    /** A deleted pod's name keeps its address, as in the cache of a name server. */
    private final Map<String, String> hosts = new HashMap<>();

    private boolean isPaused = true;

    /**
     * @param zones of the machines, which get pods in turn
     * @param client calls a {@code host:port}
     */
    Kubelet(Containers containers, List<String> zones, Function<String, NodeApi> client) {
        this.containers = containers;
        this.zones = zones;
        this.client = client;
    }

    /** Stops deleted pods, starts new ones, and reports how each is. Nothing happens to pods between two calls. */
    void sync() throws IOException {
        Map<String, JsonNode> wanted = containers
                .plane()
                .get(containers.resources() + "/pods")
                .path("items")
                .valueStream()
                .filter(pod -> !pod.path("metadata").has("deletionTimestamp"))
                .collect(Collectors.toMap(pod -> pod.at("/metadata/uid").asText(), pod -> pod));
        for (String uid : List.copyOf(byUid.keySet())) {
            if (!wanted.containsKey(uid)) {
                stop(byUid.remove(uid));
            }
        }
        for (Map.Entry<String, JsonNode> pod : wanted.entrySet()) {
            if (byUid.containsKey(pod.getKey())) {
                report(pod.getValue(), byUid.get(pod.getKey()));
            } else if (containers.canStart(pod.getValue())) {
                byUid.put(pod.getKey(), start(pod.getValue()));
            }
        }
        updateEndpoints();
    }

    private Pod start(JsonNode pod) throws IOException {
        String address = "127.0.0.1";
        String zone = "";
        if (pod.path("spec").has("subdomain")) {
            int ordinal = pod.at("/metadata/labels")
                    .required("apps.kubernetes.io/pod-index")
                    .asInt();
            Collections.swap(addresses, ordinal, MAX_NODES);
            address = addresses.get(ordinal);
            zone = zones.get(ordinal % zones.size());
            publishName(pod, address);
        }
        return new Pod(pod, address, containers.start(pod, address, zone, pod.at("/spec/containers/0/args")));
    }

    private void publishName(JsonNode pod, String address) {
        String service = pod.at("/spec/subdomain").asText();
        JsonNode headless = containers
                .plane()
                .get(containers.resources() + "/services/" + service)
                .path("spec");
        assertThat(headless.path("clusterIP").asText()).isEqualTo("None");
        assertThat(headless.path("publishNotReadyAddresses").asBoolean()).isTrue();
        String namespace = pod.at("/metadata/namespace").asText();
        hosts.put(String.join(".", ControlPlane.nameOf(pod), service, namespace, "svc.cluster.local"), address);
        TestAccounts.write(
                containers.hosts(),
                hosts.entrySet().stream()
                        .map(host -> host.getValue() + " " + host.getKey() + "\n")
                        .collect(Collectors.joining()));
    }

    private void report(JsonNode resource, Pod pod) {
        if (pod.isNode()) {
            pod.probe();
        }
        String phase = pod.phase();
        String ready = pod.isReady() ? "True" : "False";
        if (!resource.at("/status/phase").asText().equals(phase)
                || !resource.at("/status/conditions/0/status").asText().equals(ready)) {
            Map<String, String> condition =
                    Map.of("type", "Ready", "status", ready, "lastTransitionTime", "2020-01-01T00:00:00Z");
            containers
                    .plane()
                    .setStatus(
                            containers.resources() + "/pods",
                            resource,
                            Map.of("phase", phase, "conditions", List.of(condition)));
        }
    }

    private void stop(Pod pod) {
        try {
            if (pod.isNode()) {
                // The service hears of the deletion late, which is what the sleep is for.
                assertThat(pod.sleepsBeforeStop()).isTrue();
                if (!isPaused) {
                    clients.awaitProgress();
                }
                updateEndpoints();
                pod.process().terminate();
                assertThat(pod.process().awaitExit()).isZero();
            }
        } finally {
            kill(pod);
        }
    }

    private static void kill(Pod pod) {
        pod.process().close();
        System.out.println("The pod " + pod.name() + " said:\n" + pod.process().output());
    }

    /** The next {@link #sync} starts those again that are still wanted. The clients pause until {@link #resumeClients}. */
    void killNodes() {
        isPaused = true;
        updateEndpoints();
        nodes().forEach(Kubelet::kill);
        byUid.values().removeIf(Pod::isNode);
    }

    void resumeClients() {
        isPaused = false;
        updateEndpoints();
        clients.awaitProgress();
    }

    private void updateEndpoints() {
        clients.routeTo(nodes().stream()
                .filter(pod -> !isPaused && pod.isReady())
                .map(pod -> client.apply(pod.endpoint()))
                .toList());
    }

    List<Pod> nodes() {
        return byUid.values().stream().filter(Pod::isNode).toList();
    }

    NodeApi node(int ordinal) {
        return client.apply(nodes().stream()
                .filter(pod -> pod.name().endsWith("-" + ordinal))
                .findFirst()
                .orElseThrow()
                .endpoint());
    }

    void assertNothingFailedOrLost() {
        clients.assertNothingFailedOrLost(node(nodes().size() - 1));
    }

    @Override
    public void close() {
        clients.close();
        byUid.values().forEach(Kubelet::kill);
    }
}
