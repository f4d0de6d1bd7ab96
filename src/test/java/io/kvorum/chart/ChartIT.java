package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.access.Rights;
import io.kvorum.testing.FreePorts;
import io.kvorum.testing.NeedsLoopbackAliases;
import io.kvorum.testing.NodeApi;
import io.kvorum.testing.Program;
import io.kvorum.testing.TestAccounts;
import io.kvorum.testing.TestAuthority;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real nodes and jobs, started as the Helm chart says, while clients read and write. Without {@code helm} this is skipped; with
 * {@code REQUIRE_HELM=1} in the environment it fails instead.
 */
@Tag("long")
@NeedsLoopbackAliases
class ChartIT {
    private static final String SECURED = "tls.enabled=true,accounts.secretName=accounts,";
    /** All pods share the processors of one machine, and no request is to fail merely because others start. */
    private static final String PATIENT = ",config.quorum.timeoutMs=15000,config.quorum.peerTimeoutMs=10000";

    @TempDir
    Path directory;

    private final int port = FreePorts.some(1).get(0);
    private final Map<String, Map<String, String>> secrets = new HashMap<>();
    private Kubelet kubelet;

    @BeforeEach
    void requireHelm() {
        boolean installed = Program.isInstalled("helm");
        if ("1".equals(System.getenv("REQUIRE_HELM"))) {
            assertThat(installed).as("REQUIRE_HELM=1: is helm there").isTrue();
        }
        assumeTrue(installed, "The chart is not tested: there is no helm on the PATH");
        kubelet = new Kubelet(directory, directory.resolve("hosts"), secrets);
    }

    private Manifests render(String values) throws IOException, InterruptedException {
        return Manifests.render(directory, values + PATIENT + ",config.log.requests=errors,port=" + port);
    }

    @Test
    void no_request_fails_while_a_secured_release_is_updated_and_scaled() throws Exception {
        Manifests installed = render(SECURED + "image.tag=old");
        NodeApi admin = secure(installed);
        try (Release release = new Release(
                kubelet,
                List.of("a", "b", "c"),
                endpoint -> new NodeApi(URI.create("https://" + endpoint), admin.http(), admin.token()))) {
            release.apply(installed);
            assertMembers(release, 3);
            assertThat(release.node(0).ask("/cluster/nodes").body().findValuesAsText("zone"))
                    .contains("a", "b", "c");
            assertThat(release.node(0).withToken(null).get("k").status()).isEqualTo(401);

            release.restartAtOtherAddresses();

            List<Pod> old = release.pods();
            release.apply(render(SECURED + "replicas=3"));
            List<Pod> updated = release.pods();
            assertThat(updated).doesNotContainAnyElementsOf(old);

            for (int replicas : List.of(5, 3, 5)) {
                release.apply(render(SECURED + "replicas=" + replicas));
                assertMembers(release, replicas);
                assertThat(release.pods()).as("scaling restarts no pod").containsAll(updated);
            }
            release.assertNothingFailedOrLost();
        }
    }

    @Test
    void one_open_node_without_a_zone_becomes_three_with_three_copies() throws Exception {
        try (Release release =
                new Release(kubelet, List.of(""), endpoint -> new NodeApi(URI.create("http://" + endpoint)))) {
            release.apply(render("replicas=1"));
            release.apply(render("replicas=3"));

            assertMembers(release, 3);
            assertThat(release.node(2)
                            .put("k", "v", "?w=3")
                            .body()
                            .at("/replicas/acked")
                            .asInt())
                    .isEqualTo(3);
            release.assertNothingFailedOrLost();
        }
    }

    @Test
    void services_and_the_disruption_budget_select_the_nodes_and_no_job() throws Exception {
        Manifests manifests = render("replicas=3");
        List<JsonNode> selectors = List.of(
                manifests.named("Service", "kv-kvorum").at("/spec/selector"),
                manifests.named("Service", "kv-kvorum-nodes").at("/spec/selector"),
                manifests.named("PodDisruptionBudget", "kv-kvorum").at("/spec/selector/matchLabels"));

        for (JsonNode selector : selectors) {
            assertThat(Manifests.selects(selector, manifests.statefulSet().at("/spec/template")))
                    .isTrue();
            assertThat(manifests.ofKind("Job"))
                    .hasSize(2)
                    .noneMatch(job -> Manifests.selects(selector, job.at("/spec/template")));
        }
    }

    private static void assertMembers(Release release, int count) {
        assertThat(release.node(0).health().body().path("members").asInt()).isEqualTo(count);
    }

    /** Makes the secrets, as cert-manager and an admin would; yields a client that trusts the one and uses the other. */
    private NodeApi secure(Manifests manifests) throws IOException {
        JsonNode wanted = manifests
                .one("Certificate", one -> !one.at("/spec/isCA").asBoolean())
                .path("spec");
        assertThat(wanted.path("usages")).map(JsonNode::asText).contains("server auth", "client auth");
        TestAuthority authority = new TestAuthority(directory.resolve("authority"));
        // As bytes, because the builder takes no wildcard.
        byte[] names = alternativeNames(wanted);
        TestAuthority.Issued issued = authority.node(
                wanted.path("commonName").asText(),
                builder -> builder.addExtensionOctetString(Extension.subjectAlternativeName.getId(), false, names));
        secrets.put(
                wanted.path("secretName").asText(),
                Map.of(
                        "tls.crt", Files.readString(issued.certificate()),
                        "tls.key", Files.readString(issued.key()),
                        "ca.crt", Files.readString(authority.file())));

        Path accounts = directory.resolve("accounts.json");
        String token =
                new TestAccounts(accounts).bearer("admin", null, Rights.ALL).substring("Bearer ".length());
        secrets.put("accounts", Map.of("accounts.json", Files.readString(accounts), "admin-token", token + "\n"));
        return NodeApi.onLoopback(port).overTls(authority.context(null)).withToken(token);
    }

    /** The addresses are for this test's clients alone. Nodes and jobs call by name. */
    private static byte[] alternativeNames(JsonNode wanted) throws IOException {
        List<GeneralName> names = new ArrayList<>();
        wanted.path("dnsNames").forEach(name -> names.add(new GeneralName(GeneralName.dNSName, name.asText())));
        Release.ADDRESSES.forEach(address -> names.add(new GeneralName(GeneralName.iPAddress, address)));
        return new GeneralNames(names.toArray(GeneralName[]::new)).getEncoded();
    }
}
