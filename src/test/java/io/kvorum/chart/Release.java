package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.process.KvorumProcess;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NodeApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** What an operator does to the release kv, in a namespace of its own that admits only restricted pods. */
final class Release implements AutoCloseable {
    static final String NAME = "kv-kvorum";
    /** All pods share the processors of one machine, and no request is to fail merely because others start. */
    private static final String PATIENT = "config.quorum.timeoutMs=15000,config.quorum.peerTimeoutMs=10000";

    static final String OPEN = "config.access.refuseOpen=false";

    private final String values =
            "--set=" + PATIENT + "," + OPEN + ",config.log.requests=errors,port=" + FreePorts.allocateRange(1);
    private final ControlPlane plane;
    private final String namespace;
    private final Containers containers;
    private final Kubelet kubelet;

    /** The directory's name is that of the namespace. {@link Kubelet} explains the rest. */
    Release(ControlPlane plane, Path directory, List<String> zones, Function<String, NodeApi> client)
            throws IOException {
        this.plane = plane;
        namespace = directory.getFileName().toString();
        Map<String, String> labels = Map.of("pod-security.kubernetes.io/enforce", "restricted");
        plane.create("/api/v1/namespaces", Map.of("metadata", Map.of("name", namespace, "labels", labels)));
        containers = new Containers(plane, "/api/v1/namespaces/" + namespace, Files.createDirectories(directory));
        kubelet = new Kubelet(containers, zones, client);
    }

    String namespace() {
        return namespace;
    }

    Kubelet kubelet() {
        return kubelet;
    }

    /** Runs helm or kubectl in this namespace, while no pod starts or stops. */
    ControlPlane.Command run(String line, String... more) throws IOException {
        return plane.run(Stream.concat(Stream.of((line + " --namespace=" + namespace).split(" ")), Stream.of(more))
                .toArray(String[]::new));
    }

    ControlPlane.Command upgrade(String set, String... flags) throws IOException {
        return run("helm upgrade --install kv deploy/chart --wait --wait-for-jobs " + values + " --set=" + set, flags);
    }

    /** Runs the pods until the command has succeeded. */
    void complete(ControlPlane.Command command) throws IOException {
        await("the end of the command", () -> !command.process().isAlive());
        command.succeeded();
    }

    /** As Argo CD: renders without the cluster, runs the hook even before the first sync, and then applies the rest. */
    void sync(String set) throws IOException {
        apply(template(set, "--show-only=templates/job-scale-down.yaml"));
        awaitJob(NAME + "-scale-down");
        run("kubectl delete job " + NAME + "-scale-down").succeeded();
        applyWithoutHooks(set);
    }

    /** As the manual says for kubectl. Nothing is pruned. */
    void applyWithoutHooks(String set) throws IOException {
        apply(template(set, "--no-hooks"));
    }

    private ControlPlane.Command template(String set, String flag) throws IOException {
        return run("helm template kv deploy/chart " + values + " --set=" + set, flag);
    }

    private void apply(ControlPlane.Command template) throws IOException {
        template.succeeded();
        run("kubectl apply --server-side", "--filename=" + template.output()).succeeded();
    }

    /** As {@code kubectl exec} in the pod of a job; returns the output. */
    String exec(String job, String... args) throws IOException {
        String pods = containers.resources() + "/pods?labelSelector=job-name%3D" + job;
        await(
                "the pod of " + job,
                () -> plane.get(pods).at("/items/0/status/phase").asText().equals("Running"));
        try (KvorumProcess process =
                containers.start(plane.get(pods).at("/items/0"), "", "", ControlPlane.JSON.valueToTree(args))) {
            assertThat(process.awaitExit()).as(process.output()).isZero();
            return process.output();
        }
    }

    /** @param group empty for the core group */
    JsonNode get(String group, String path) {
        return plane.get((group.isEmpty() ? "/api" : "/apis/" + group) + "/v1/namespaces/" + namespace + "/" + path);
    }

    void createSecret(String name, Map<String, String> data) {
        plane.create(containers.resources() + "/secrets", Map.of("metadata", Map.of("name", name), "stringData", data));
    }

    void awaitJob(String name) {
        await("the job " + name, () -> {
            List<String> conditions =
                    get("batch", "jobs/" + name).at("/status/conditions").findValuesAsText("type");
            assertThat(conditions).doesNotContain("Failed");
            return conditions.contains("Complete");
        });
    }

    /** Until there are just so many pods, all are ready members, all jobs are done, and a drain may evict a pod. */
    void awaitHealthy(int replicas) {
        await(
                replicas + " healthy nodes",
                () -> kubelet.nodes().size() == replicas
                        && kubelet.nodes().stream().allMatch(Pod::isReady)
                        && kubelet.node(0).health().body().path("members").asInt() == replicas
                        && get("batch", "jobs").path("items").valueStream().allMatch(job -> job.path("status")
                                .has("completionTime"))
                        && get("policy", "poddisruptionbudgets/" + NAME)
                                        .at("/status/disruptionsAllowed")
                                        .asInt()
                                == 1);
        kubelet.resumeClients();
    }

    void await(String what, Callable<Boolean> holds) {
        Awaitility.await(what)
                .atMost(ControlPlane.PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread()
                .until(() -> {
                    kubelet.sync();
                    return holds.call();
                });
    }

    @Override
    public void close() {
        kubelet.close();
    }
}
