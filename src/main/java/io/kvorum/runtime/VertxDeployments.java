package io.kvorum.runtime;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.util.Comparator;
import java.util.List;

/** Operations on deployments that only the internal API of Vert.x offers, and that any release may change. */
public final class VertxDeployments {
    /**
     * Sorts a verticle before its descendants. Vert.x does not reveal a verticle's parent, but its ids count up. With high
     * availability they are random, and then only top-level verticles are sure to come before their descendants.
     */
    public static final Comparator<Deployed> PARENTS_FIRST = Comparator.comparing(Deployed::isChild)
            .thenComparingInt(verticle -> verticle.id().length())
            .thenComparing(Deployed::id);

    private VertxDeployments() {}

    /**
     * A verticle that has started and not yet stopped.
     *
     * @param className the name of the verticle's class
     * @param isChild whether another verticle deployed it
     */
    public record Deployed(String id, String className, boolean isChild) {}

    public static List<Deployed> all(Vertx vertx) {
        return ((VertxInternal) vertx)
                .deploymentManager().deployments().stream()
                        .map(VertxDeployments::describe)
                        .toList();
    }

    private static Deployed describe(DeploymentContext deployed) {
        Object instance = deployed.deployment().instances().iterator().next();
        return new Deployed(deployed.id(), instance.getClass().getName(), deployed.isChild());
    }

    /**
     * Undeploys a verticle as closing Vert.x does. {@link Vertx#undeploy} would first wait for the cluster manager to withdraw
     * the verticle from high availability.
     */
    public static Future<Void> undeploy(Vertx vertx, String id) {
        return ((VertxInternal) vertx).deploymentManager().undeploy(id);
    }
}
