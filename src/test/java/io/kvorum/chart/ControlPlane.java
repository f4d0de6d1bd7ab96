package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A real etcd, API server and controller manager on loopback. There is no scheduler: {@link Kubelet} runs the pods. */
final class ControlPlane implements AutoCloseable {
    static final List<String> PROGRAMS =
            List.of("helm", "kubectl", "etcd", "kube-apiserver", "kube-controller-manager");
    static final Duration PATIENCE = Duration.ofMinutes(5);
    static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final Deque<Process> processes = new ArrayDeque<>();
    private NodeApi api;

    /** A program that was started, and the files that it prints to. */
    record Command(Process process, Path output, Path errors) {
        /** Waits for its success, and returns its output. */
        String succeeded() throws IOException {
            assertThat(status()).as(Files.readString(errors)).isZero();
            return Files.readString(output);
        }

        /** Waits for its failure, and returns its errors. */
        String failed() throws IOException {
            assertThat(status()).as(Files.readString(output)).isNotZero();
            return Files.readString(errors);
        }

        private int status() {
            return process.onExit()
                    .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .join()
                    .exitValue();
        }
    }

    ControlPlane(Path directory) {
        this.directory = directory;
    }

    void start() throws IOException {
        List<Integer> ports = FreePorts.allocate(3);
        String etcd = "http://127.0.0.1:" + ports.get(0);
        String server = "https://127.0.0.1:" + ports.get(1);
        String token = UUID.randomUUID().toString();
        TestAuthority authority = new TestAuthority(directory.resolve("authority"));
        TestAuthority.Issued issued = authority.node("apiserver");
        Files.writeString(directory.resolve("kubeconfig"), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                users: [{name: test, user: {token: "%s"}}]
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: authority/ca.pem}}]
                """.formatted(token, server));
        run(
                "etcd",
                "--data-dir=" + directory.resolve("etcd"),
                "--unsafe-no-fsync",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(2));
        Command apiServer = run(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + ports.get(1),
                "--endpoint-reconciler-type=none",
                "--authorization-mode=RBAC",
                "--token-auth-file="
                        + Files.writeString(directory.resolve("tokens"), token + ",admin,1,system:masters\n"),
                "--tls-cert-file=" + issued.certificate(),
                "--tls-private-key-file=" + issued.key(),
                "--service-account-key-file=" + issued.certificate(),
                "--service-account-signing-key-file=" + issued.key(),
                "--service-account-issuer=" + server);
        api = NodeApi.onLoopback(ports.get(1))
                .overTls(authority.clientContext(null))
                .withToken(token);
        Awaitility.await("the API server").atMost(PATIENCE).until(() -> {
            assertThat(apiServer.process().isAlive())
                    .as(Files.readString(apiServer.errors()))
                    .isTrue();
            return api.getPath("/readyz").status() == 200;
        });
        defineKinds("cert-manager.io", "Certificate", "Issuer");
        defineKinds("monitoring.coreos.com", "ServiceMonitor", "PrometheusRule");
        run(
                "kube-controller-manager",
                "--kubeconfig=" + directory.resolve("kubeconfig"),
                "--secure-port=0",
                "--leader-elect=false",
                "--controllers=statefulset,job,garbagecollector,disruption,serviceaccount");
    }

    /** Without a schema, so the API server checks only their metadata. */
    private void defineKinds(String group, String... kinds) throws IOException {
        for (String kind : kinds) {
            create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", JSON.readTree("""
                    {"metadata": {"name": "%1$ss.%2$s"},
                     "spec": {"group": "%2$s", "scope": "Namespaced", "names": {"plural": "%1$ss", "kind": "%3$s"}, "versions": [
                       {"name": "v1", "served": true, "storage": true,
                        "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}}}]}}
                    """.formatted(
                            kind.toLowerCase(Locale.ROOT), group, kind)));
        }
    }

    /** Starts a program that knows of no other cluster, whatever the user's environment says. */
    Command run(String... words) throws IOException {
        Path output = Files.createTempFile(directory, words[0], ".out");
        Path errors = Files.createTempFile(directory, words[0], ".err");
        ProcessBuilder builder =
                new ProcessBuilder(words).redirectOutput(output.toFile()).redirectError(errors.toFile());
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
        builder.environment().put("GOGC", "400");
        processes.push(builder.start());
        return new Command(processes.peek(), output, errors);
    }

    /** A missing node if there is no such resource. */
    JsonNode get(String path) {
        NodeApi.Response answer = api.call("GET", path, null, PATIENCE);
        assertThat(answer.status()).as(answer.text()).isIn(200, 404);
        return answer.status() == 200 ? answer.body() : JSON.missingNode();
    }

    void create(String path, Object resource) {
        NodeApi.Response answer = api.call("POST", path, JSON.valueToTree(resource), PATIENCE);
        assertThat(answer.status()).as(answer.text()).isEqualTo(201);
    }

    /** Does nothing, and returns false, if the resource has been deleted or changed meanwhile. */
    boolean setStatus(String collection, JsonNode resource, Map<String, ?> status) {
        String path = collection + "/" + nameOf(resource) + "/status";
        JsonNode patch = JSON.valueToTree(Map.of(
                "metadata", Map.of("resourceVersion", resource.at("/metadata/resourceVersion")), "status", status));
        NodeApi.Response answer =
                api.call("PATCH", path, Map.of("Content-Type", "application/merge-patch+json"), patch, PATIENCE);
        assertThat(answer.status()).as(answer.text()).isIn(200, 404, 409);
        return answer.status() == 200;
    }

    static String nameOf(JsonNode resource) {
        return resource.at("/metadata/name").asText();
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
}
