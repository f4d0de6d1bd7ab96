package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.access.Rights;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.NeedsPosix;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowingConsumer;
import org.awaitility.Awaitility;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The chart in a real API server, with real nodes and jobs, while clients read and write. Without {@link ControlPlane#PROGRAMS} this is
 * skipped; with {@code REQUIRE_HELM=1} in the environment it fails instead.
 */
@Tag("long")
@Tag("deploy")
@NeedsLoopbackAliases
@NeedsPosix
class ChartIT {
    private static final String SECURED = "tls.enabled=true,accounts.secretName=accounts,serviceAccount.name=own,";

    @TempDir
    static Path directory;

    private static ControlPlane plane;

    @BeforeAll
    static void startControlPlane() throws IOException {
        plane = new ControlPlane(directory);
        List<String> missing = ControlPlane.PROGRAMS.stream()
                .filter(name -> !Program.isInstalled(name))
                .toList();
        if ("1".equals(System.getenv("REQUIRE_HELM"))) {
            assertThat(missing).as("REQUIRE_HELM=1: missing programs").isEmpty();
        }
        assumeTrue(missing.isEmpty(), "The chart is not tested: the PATH lacks " + missing);
        plane.start();
    }

    @AfterAll
    static void stopControlPlane() {
        plane.close();
    }

    private static Release open(String namespace) throws IOException {
        return new Release(
                plane,
                directory.resolve(namespace),
                List.of(""),
                endpoint -> new NodeApi(URI.create("http://" + endpoint)));
    }

    @Test
    void no_request_fails_while_a_secured_release_is_updated_scaled_and_rolled_back() throws IOException {
        installAndUpdate("shop", release -> {
            List<Pod> updated = release.kubelet().nodes();
            scale(release, 4);
            rollBackUnfinishedScaleDown(release, 4);
            scale(release, 3, "--set=backup.enabled=true");
            assertThat(release.kubelet().nodes()).as("scaling restarts no pod").containsAll(updated);
            backUpAndRestore(release);
        });
    }

    @Test
    @Tag("full")
    void a_secured_release_also_outlasts_an_unfinished_scale_down_and_a_scale_to_zero() throws IOException {
        installAndUpdate("mishaps", release -> {
            List<Pod> updated = release.kubelet().nodes();
            scale(release, 5);
            rollBackUnfinishedScaleDown(release, 5);
            assertThat(release.kubelet().nodes()).as("scaling restarts no pod").containsAll(updated);
            returnFromZeroWithFewer(release);

            release.complete(release.run("helm rollback kv --wait --wait-for-jobs --force-conflicts"));
            release.awaitHealthy(5);
            scale(release, 5, "--set=backup.enabled=true");
            backUpAndRestore(release);
        });
    }

    /** Installs a secured release, replaces its pods and takes the further steps, during which no request may fail. */
    private static void installAndUpdate(String namespace, ThrowingConsumer<Release> furtherSteps) throws IOException {
        TestAuthority authority = new TestAuthority(directory.resolve(namespace + "-cert-manager"));
        Path accounts = directory.resolve(namespace + "-accounts.json");
        String token =
                new TestAccounts(accounts).bearer("admin", null, Rights.ALL).substring("Bearer ".length());
        NodeApi trusting = NodeApi.onLoopback(0).overTls(authority.clientContext(null));
        try (Release release = new Release(
                plane,
                directory.resolve(namespace),
                List.of("a", "b", "c"),
                endpoint -> new NodeApi(URI.create("https://" + endpoint), trusting.http(), token))) {
            Kubelet kubelet = release.kubelet();
            release.run("kubectl create serviceaccount own").succeeded();
            release.createSecret(
                    "accounts", Map.of("accounts.json", Files.readString(accounts), "admin-token", token + "\n"));
            ControlPlane.Command install = release.upgrade(SECURED + "image.tag=old");
            issueCertificate(release, authority);
            release.complete(install);
            release.awaitHealthy(3);
            assertThat(kubelet.node(0).getPath("/cluster/nodes").body().findValuesAsText("zone"))
                    .contains("a", "b", "c");
            assertThat(kubelet.node(0).withToken(null).get("k").status()).isEqualTo(401);
            assertThat(release.get("", "pods").findValuesAsText("serviceAccountName"))
                    .containsOnly("own");
            assertOnlyNodesAreSelected(release);

            List<Pod> old = kubelet.nodes();
            scale(release, 3);
            assertThat(kubelet.nodes()).doesNotContainAnyElementsOf(old);

            furtherSteps.accept(release);
            kubelet.assertNothingFailedOrLost();
        }
    }

    private static void scale(Release release, int replicas, String... flags) throws IOException {
        release.complete(release.upgrade(SECURED + "replicas=" + replicas, flags));
        release.awaitHealthy(replicas);
    }

    private static void rollBackUnfinishedScaleDown(Release release, int replicas) throws IOException {
        String hook = Release.NAME + "-scale-down";
        // The hook's pod starts only after Helm has given up. On a busy machine Helm may give up before it has created
        // the hook.
        Awaitility.await().atMost(ControlPlane.PATIENCE).pollInSameThread().until(() -> {
            release.upgrade(SECURED + "replicas=3", "--timeout=2s").failed();
            return release.get("batch", "jobs/" + hook).isObject();
        });
        release.awaitJob(hook);
        assertThat(release.kubelet().node(0).health().body().path("members").asInt())
                .isEqualTo(3);

        release.complete(release.run("helm rollback kv 3 --wait --wait-for-jobs"));
        release.awaitHealthy(replicas);
    }

    private static void returnFromZeroWithFewer(Release release) throws IOException {
        release.kubelet().killNodes();
        release.run("kubectl scale statefulset " + Release.NAME + " --replicas=0")
                .succeeded();
        Awaitility.await()
                .atMost(ControlPlane.PATIENCE)
                .until(() -> release.get("apps", "statefulsets/kv-kvorum")
                                .at("/status/replicas")
                                .asInt()
                        == 0);

        assertThat(release.upgrade(SECURED + "replicas=3").failed()).contains("Upgrade with replicas=5 first");
        scale(release, 5, "--force-conflicts");
        scale(release, 3);
    }

    private static void backUpAndRestore(Release release) throws IOException {
        NodeApi node = release.kubelet().node(0);
        assertThat(node.put("order/1", "paid").status()).isEqualTo(200);
        release.run("kubectl create job backup --from=cronjob/kv-kvorum-backup").succeeded();
        release.awaitJob("backup");
        node.delete("order/1");
        assertThat(node.get("order/1").status()).isEqualTo(404);

        release.run("kubectl create job restore --from=cronjob/kv-kvorum-restore")
                .succeeded();
        assertThat(release.exec("restore", "backups", "cat", "/backups")).contains("order/1");
        release.exec("restore", "restore", "/backups", "--prefix", "order/", "--missing-only");
        assertThat(node.get("order/1").value()).isEqualTo("paid");
    }

    @Test
    void rendered_without_the_cluster_one_node_installs_and_grows_to_three_copies() throws IOException {
        syncInTurn("growth", 1, 3);
    }

    @Test
    @Tag("full")
    void rendered_without_the_cluster_one_node_installs_grows_to_three_copies_shrinks_and_grows_again()
            throws IOException {
        syncInTurn("gitops", 1, 4, 3, 4);
    }

    private static void syncInTurn(String namespace, int... sizes) throws IOException {
        try (Release release = open(namespace)) {
            for (int replicas : sizes) {
                release.sync("replicas=" + replicas);
                release.awaitHealthy(replicas);
            }
            assertThat(release.kubelet()
                            .node(2)
                            .put("k", "v", "?w=3")
                            .body()
                            .at("/replicas/acked")
                            .asInt())
                    .isEqualTo(3);
            release.kubelet().assertNothingFailedOrLost();
        }
    }

    @Test
    void volumes_grow_as_the_refusal_says_and_are_not_left_behind_by_a_smaller_install() throws IOException {
        try (Release release = open("volumes")) {
            String upgrade = "helm upgrade --install kv deploy/chart --set=" + Release.OPEN + ",replicas=5";
            release.run(upgrade, "--set=storage.size=1.5Gi").succeeded();
            release.run(upgrade, "--set=storage.size=1.5Gi", "--dry-run=server").succeeded();
            Awaitility.await().atMost(ControlPlane.PATIENCE).until(() -> release.get("", "pods/kv-kvorum-0")
                    .isObject());
            JsonNode uid = release.get("", "pods/kv-kvorum-0").at("/metadata/uid");

            assertThat(release.run(upgrade).failed()).contains("delete statefulset kv-kvorum --cascade=orphan");
            release.run("kubectl delete statefulset kv-kvorum --cascade=orphan").succeeded();
            release.run(upgrade).succeeded();
            assertThat(release.get("", "pods/kv-kvorum-0").at("/metadata/uid")).isEqualTo(uid);

            release.run("kubectl scale statefulset kv-kvorum --replicas=0").succeeded();
            assertThat(release.run(upgrade, "--set=replicas=3").failed()).contains("Upgrade with replicas=5 first");
            release.run(upgrade, "--force-conflicts").succeeded();

            release.run("helm uninstall kv").succeeded();
            assertThat(release.run("helm install kv deploy/chart --set=" + Release.OPEN)
                            .failed())
                    .contains("Install with replicas=5 first");
            release.run(upgrade).succeeded();
        }
    }

    @Test
    void an_upgrade_that_would_stop_a_second_pod_is_refused_and_the_refusal_says_how_to_repair() throws IOException {
        try (Release release = open("repair")) {
            MarkedPods pods = new MarkedPods(plane, release);
            String upgrade =
                    "helm upgrade --install kv deploy/chart --set=" + Release.OPEN + ",config.quorum.timeoutMs=";
            release.run(upgrade + 1000).succeeded();
            pods.markAll(true, false, true);

            assertThat(release.run(upgrade + 1500).failed())
                    .contains("down (kv-kvorum-1)", "updateStrategy=OnDelete", "delete pod kv-kvorum-1");
            release.run(upgrade + 1000, "--set=service.type=NodePort").succeeded();
            release.run(upgrade + 1500, "--set=updateStrategy=OnDelete").succeeded();
            pods.awaitUpdated(false, false, false);
            release.run("kubectl delete pod kv-kvorum-1").succeeded();
            pods.awaitUpdated(false, true, false);
            assertThat(release.run(upgrade + 1500).failed()).contains("down (kv-kvorum-1)");

            pods.markAll(true, true, true);
            release.run(upgrade + 1500).succeeded();
            pods.awaitUpdated(false, true, true);

            // The last pod is the first to be replaced, so an update that failed there can be corrected.
            release.run(upgrade + 2000).succeeded();
            pods.awaitUpdated(false, false, true);
        }
    }

    @Test
    void with_the_admission_policy_an_update_without_helm_pauses_whenever_a_pod_is_down() throws IOException {
        try (Release release = open("policy")) {
            MarkedPods pods = new MarkedPods(plane, release);
            String values = "admissionPolicy.enabled=true,podLabels.edition=";
            release.applyWithoutHooks(values + "first");
            pods.markAll(false, true, true);
            pods.awaitPolicy();

            release.applyWithoutHooks(values + "second");
            pods.awaitRefusedDeletion(2);
            pods.awaitUpdated(false, false, false);

            pods.mark(0, true);
            pods.awaitUpdated(false, false, true);
            pods.markAll(false, true, false);
            pods.mark(2, true);
            pods.awaitRefusedDeletion(1);
            pods.awaitUpdated(false, false, true);

            release.applyWithoutHooks(values + "second,updateStrategy=OnDelete");
            pods.awaitUpdated(false, false, true);
            release.run("kubectl delete pod kv-kvorum-0").succeeded();
            pods.awaitUpdated(true, false, true);
            pods.markAll(true, true, true);
            release.applyWithoutHooks(values + "second");
            pods.awaitUpdated(true, true, true);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1.5 --set=fullnameOverride=",
                "a-name-of-fifty-three-characters-with-dashes--at-a-46 --set=fullnameOverride=",
                "123 --set=fullnameOverride=no,tls.secretName=on,backup.schedule=@weekly",
                "small --set=resources.limits.memory=512Mi,resources.limits.cpu=250m,jobs.resources.limits.cpu=50m",
                "slow --set=preStopSeconds=120,podAnnotations.checksum/config=own,extraEnv[0].name=KVORUM_NODE_ZONE",
                "bare --set=preStopSeconds=null,podSecurityContext=null,jobs.resources=null,resources.requests=null"
            })
    void the_api_server_accepts_what_the_chart_accepts(String nameAndValues) throws IOException {
        String line = "helm template --values=.ci/chart-values.yaml deploy/chart --name-template=" + nameAndValues;
        ControlPlane.Command template = plane.run(line.split(" "));
        template.succeeded();

        assertThat(plane.run("kubectl", "apply", "--server-side", "--dry-run=server", "--filename=" + template.output())
                        .succeeded())
                .contains("statefulset", "cronjob");
    }

    private static void assertOnlyNodesAreSelected(Release release) {
        List<JsonNode> selectors = List.of(
                release.get("", "services/kv-kvorum").at("/spec/selector"),
                release.get("", "services/kv-kvorum-nodes").at("/spec/selector"),
                release.get("policy", "poddisruptionbudgets/kv-kvorum").at("/spec/selector/matchLabels"));
        for (JsonNode selector : selectors) {
            assertThat(release.get("", "pods").path("items"))
                    .hasSizeGreaterThan(3)
                    .filteredOn(pod -> pod.at("/metadata/labels").properties().containsAll(selector.properties()))
                    .map(ControlPlane::nameOf)
                    .containsExactly("kv-kvorum-0", "kv-kvorum-1", "kv-kvorum-2");
        }
    }

    /** Plays cert-manager. */
    private static void issueCertificate(Release release, TestAuthority authority) throws IOException {
        JsonNode wanted = Awaitility.await("the Certificate")
                .atMost(ControlPlane.PATIENCE)
                .until(
                        () -> release.get("cert-manager.io", "certificates/kv-kvorum")
                                .path("spec"),
                        JsonNode::isObject);
        assertThat(wanted.path("usages")).map(JsonNode::asText).contains("server auth", "client auth");
        // As bytes, because the builder takes no wildcard.
        byte[] names = alternativeNames(wanted);
        TestAuthority.Issued issued = authority.node(
                wanted.path("commonName").asText(),
                builder -> builder.addExtensionOctetString(Extension.subjectAlternativeName.getId(), false, names));
        release.createSecret(
                wanted.path("secretName").asText(),
                Map.of(
                        "tls.crt", Files.readString(issued.certificate()),
                        "tls.key", Files.readString(issued.key()),
                        "ca.crt", Files.readString(authority.file())));
    }

    /** The addresses are for this test's clients alone. Nodes and jobs call by name. */
    private static byte[] alternativeNames(JsonNode wanted) throws IOException {
        List<GeneralName> names = new ArrayList<>();
        wanted.path("dnsNames").forEach(name -> names.add(new GeneralName(GeneralName.dNSName, name.asText())));
        Kubelet.ADDRESSES.forEach(address -> names.add(new GeneralName(GeneralName.iPAddress, address)));
        return new GeneralNames(names.toArray(GeneralName[]::new)).getEncoded();
    }
}
