package io.kvorum.chart;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.process.KvorumProcess;
import io.kvorum.testing.NodeApi;
import java.net.URI;
import java.util.concurrent.TimeUnit;

/** The process of a node or a job, and what a node's probes have found. */
final class Pod {
    private final JsonNode resource;
    private final KvorumProcess process;
    private final NodeApi probed;
    private boolean started;
    private boolean ready;
    private Long failingSinceNanos;

    Pod(JsonNode resource, String address, KvorumProcess process) {
        this.resource = resource;
        this.process = process;
        this.probed = new NodeApi(URI.create("http://" + address + ":"
                + container().at("/ports/0/containerPort").asInt()));
    }

    private JsonNode container() {
        return resource.at("/spec/containers/0");
    }

    /** Asks more often than a kubelet, but like one takes a pod for ready until its probe has failed for some time. */
    void probe() {
        assertThat(process.isAlive()).as("the node runs").isTrue();
        started = started || passes("startupProbe");
        if (!started) {
            return;
        }
        assertThat(passes("livenessProbe")).as("the node is live").isTrue();
        if (passes("readinessProbe")) {
            ready = true;
            failingSinceNanos = null;
        } else if (failingSinceNanos == null) {
            failingSinceNanos = System.nanoTime();
        } else {
            JsonNode probe = container().path("readinessProbe");
            long seconds = probe.path("periodSeconds").asLong()
                    * probe.path("failureThreshold").asLong();
            ready &= System.nanoTime() - failingSinceNanos < TimeUnit.SECONDS.toNanos(seconds);
        }
    }

    private boolean passes(String probe) {
        return probed.getPath(container().path(probe).at("/httpGet/path").asText())
                        .status()
                == 200;
    }

    String name() {
        return ControlPlane.nameOf(resource);
    }

    boolean isNode() {
        return container().has("readinessProbe");
    }

    String phase() {
        if (process.isAlive()) {
            return "Running";
        }
        return process.awaitExit() == 0 ? "Succeeded" : "Failed";
    }

    boolean isReady() {
        return ready;
    }

    /** Whether SIGTERM waits for the services to drop a deleted pod. */
    boolean sleepsBeforeStop() {
        return container().at("/lifecycle/preStop/sleep/seconds").asInt() > 0;
    }

    /** Its {@code host:port}. */
    String endpoint() {
        return probed.base().getAuthority();
    }

    KvorumProcess process() {
        return process;
    }
}
