package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The pods of a release in which no node runs: the test says which are ready. Lists of flags are in the order of the pods. */
final class MarkedPods {
    private final ControlPlane plane;
    private final Release release;

    MarkedPods(ControlPlane plane, Release release) {
        this.plane = plane;
        this.release = release;
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(ControlPlane.PATIENCE).pollInSameThread();
    }

    private String collection() {
        return "/api/v1/namespaces/" + release.namespace() + "/pods";
    }

    private JsonNode pod(int ordinal) {
        return release.get("", "pods/" + Release.NAME + "-" + ordinal);
    }

    private JsonNode set() {
        return release.get("apps", "statefulsets/" + Release.NAME);
    }

    /** Marks all pods, none of which may be replaced meanwhile, and waits until the StatefulSet has counted them. */
    void markAll(boolean... ready) {
        IntStream.range(0, ready.length).forEach(ordinal -> mark(ordinal, ready[ordinal]));
        long count = IntStream.range(0, ready.length).filter(i -> ready[i]).count();
        await().until(() -> set().at("/status/readyReplicas").asInt() == count);
    }

    void mark(int ordinal, boolean ready) {
        await().until(() -> tryToMark(Release.NAME + "-" + ordinal, ready));
    }

    private boolean tryToMark(String name, boolean ready) {
        JsonNode pod = release.get("", "pods/" + name);
        Map<String, String> condition = Map.of("type", "Ready", "status", ready ? "True" : "False");
        return pod.isObject()
                && plane.setStatus(collection(), pod, Map.of("phase", "Running", "conditions", List.of(condition)));
    }

    /** Until the controller has acted on the latest template, and exactly these pods have it. */
    void awaitUpdated(Boolean... updated) {
        await().untilAsserted(() -> {
            JsonNode set = set();
            assertThat(set.at("/status/observedGeneration")).isEqualTo(set.at("/metadata/generation"));
            assertThat(IntStream.range(0, updated.length).mapToObj(this::pod))
                    .map(pod -> pod.at("/metadata/labels/controller-revision-hash"))
                    .map(set.at("/status/updateRevision")::equals)
                    .containsExactly(updated);
        });
    }

    /**
     * Until the API server applies the admission policy, which it loads in the background. Another pod must be down. The probe is a
     * further pod that looks like an outdated one, and that no controller owns.
     */
    void awaitPolicy() throws IOException {
        ObjectNode probe = pod(1).deepCopy();
        JsonNode labels = probe.at("/metadata/labels");
        ((ObjectNode) labels).put("controller-revision-hash", "outdated");
        probe.putObject("metadata").put("name", "probe").set("labels", labels);
        plane.create(collection(), probe);
        await().until(() -> tryToMark("probe", true));
        await().until(() -> release.run("kubectl delete pod probe --dry-run=server")
                        .process()
                        .waitFor()
                != 0);
        await().until(() -> tryToMark("probe", false));
        release.run("kubectl delete pod probe").succeeded();
    }

    /** Until the controller has tried in vain to delete this pod. */
    void awaitRefusedDeletion(int ordinal) {
        await().untilAsserted(() -> assertThat(release.get("", "events").findValuesAsText("message"))
                .anyMatch(message ->
                        message.contains(Release.NAME + "-" + ordinal) && message.contains("Another pod is down")));
    }
}
