package io.kvorum.http;

import io.kvorum.bus.CoordinatorMessages.GetCluster;
import io.kvorum.bus.StatusMessages.GetClusterStatus;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.server.Audience;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCalls;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The route table. */
final class ApiRouter implements Handler<HttpServerRequest> {
    /** At the end of a pattern: the rest of the raw path, whatever it holds. */
    static final String KEY = ":key";

    /** Where there is no key behind the slash, all keys are meant. */
    private static final String ALL = "/kv/";

    private final Exchanges exchanges;
    private final Router router;
    private final List<ApiPath> keyed = new ArrayList<>();
    private final ApiPath unknown;
    private final ApiPath all;

    ApiRouter(
            Vertx vertx,
            Exchanges exchanges,
            KeyRoutes keys,
            ListRoutes lists,
            BatchRoutes batches,
            ClusterRoutes cluster,
            InternalRoutes internal,
            HealthRoutes health) {
        this.exchanges = exchanges;
        this.router = Router.router(vertx);
        this.unknown = exchanges.path("(unknown)", Audience.PROBES);

        this.all = path(Audience.DATA, "/kv").get(lists::list).post(batches::post);
        path(Audience.DATA, "/kv/:key")
                .get(keys::get)
                .put(keys::put)
                .delete(keys::delete)
                .patch(keys::patch);

        path(Audience.NODES, "/internal/fetch/:key").get(internal::fetch);
        Map<String, ApiPath> calls = new HashMap<>();
        for (PeerCall<?, ?> call : PeerCalls.all()) {
            calls.computeIfAbsent(call.route().path(), path -> path(Audience.NODES, path))
                    .on(call.route().method(), internal.handler(call));
        }

        path(Audience.CLUSTER, "/cluster/nodes").get(cluster.show(new GetCluster(), ClusterJson::nodes));
        path(Audience.CLUSTER, "/cluster/status").get(cluster.show(new GetClusterStatus(), StatusJson::write));
        path(Audience.CLUSTER, "/cluster/join").post(cluster::join);
        path(Audience.CLUSTER, "/cluster/leave").post(cluster::leave);
        path(Audience.CLUSTER, "/cluster/confirm").post(cluster::confirm);
        path(Audience.CLUSTER, "/cluster/ring").get(cluster.show(new GetCluster(), ClusterJson::ring));
        path(Audience.CLUSTER, "/cluster/owners/:key").get(cluster::owners);

        path(Audience.PROBES, "/health").get(health::health);
        path(Audience.PROBES, "/health/live").get(health::live);
        path(Audience.PROBES, "/health/ready").get(health::ready);
        path(Audience.PROBES, "/metrics").get(health::metrics);

        router.route().last().handler(this::notFound);
        router.errorHandler(400, this::notFound);
        router.errorHandler(404, this::notFound);
    }

    private ApiPath path(Audience audience, String pattern) {
        ApiPath path = exchanges.path(pattern, audience);
        if (pattern.endsWith(KEY)) {
            keyed.add(path);
        } else {
            router.route(pattern).handler(context -> {
                RequestTarget target = RequestTarget.of(context.request().uri());
                // Vert.x Web resolves dots and slashes first; a path that is not literally this one is another.
                if (target.path().equals(pattern)) {
                    exchanges.run(path, context.request(), target);
                } else {
                    notFound(context);
                }
            });
        }
        return path;
    }

    @Override
    public void handle(HttpServerRequest request) {
        try {
            RequestHead.require(request);
        } catch (KvorumException refused) {
            exchanges.refuseLast(unknown, request, refused);
            return;
        }
        RequestTarget target = RequestTarget.of(request.uri());
        if (target.path().equals(ALL) && all.takes(request.method())) {
            exchanges.run(all, request, target);
            return;
        }
        for (ApiPath path : keyed) {
            int prefix = path.pattern().length() - KEY.length();
            if (target.path().regionMatches(0, path.pattern(), 0, prefix)) {
                exchanges.run(path, request, target);
                return;
            }
        }
        router.handle(request);
    }

    private void notFound(RoutingContext context) {
        exchanges.refuse(
                unknown,
                context.request(),
                new KvorumException(
                        FailureCode.NO_SUCH_ROUTE,
                        "There is nothing at this path; the API is at /kv/:key, /cluster/, /health and /metrics"));
    }
}
