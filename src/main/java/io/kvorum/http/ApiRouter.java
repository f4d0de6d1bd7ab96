package io.kvorum.http;

import io.kvorum.bus.CoordinatorMessages.GetCluster;
import io.kvorum.bus.StatusMessages.GetClusterStatus;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.auth.Need;
import io.kvorum.http.batch.BatchRoutes;
import io.kvorum.http.cluster.ClusterJson;
import io.kvorum.http.cluster.ClusterRoutes;
import io.kvorum.http.cluster.ExplainRoutes;
import io.kvorum.http.cluster.LayoutJson;
import io.kvorum.http.cluster.QuotaRoutes;
import io.kvorum.http.cluster.StatusJson;
import io.kvorum.http.exchange.RequestKeys;
import io.kvorum.http.guard.BrowserPolicy;
import io.kvorum.http.health.HealthRoutes;
import io.kvorum.http.internal.InternalRoutes;
import io.kvorum.http.keys.KeyRoutes;
import io.kvorum.http.keys.ListRoutes;
import io.kvorum.http.server.Audience;
import io.kvorum.http.watch.WatchRoutes;
import io.kvorum.protocol.PeerCall;
import io.kvorum.protocol.PeerCalls;
import io.kvorum.request.BackupPageJson;
import io.kvorum.request.KeyChecksum;
import io.kvorum.request.Operation;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The route table of the HTTP API, which dispatches each request to its handler. */
final class ApiRouter implements Handler<HttpServerRequest> {
    /** A pattern suffix that matches the rest of the raw path, whatever it contains. */
    static final String KEY = ":key";

    /** The key route with an empty key, which means all keys. */
    private static final String ALL_KEYS_PATH = "/kv/";

    private static final CharSequence KEY_CHECKSUM = HttpHeaders.createOptimized(KeyChecksum.HEADER);

    /** The calls by which a node introduces itself. They reveal no keys; all other calls are for members only. */
    private static final Map<PeerCall<?, ?>, Need> HANDSHAKE_CALLS = Map.of(
            PeerCalls.TOPOLOGY,
            Need.MEMBER_OR_NEWCOMER,
            PeerCalls.PING,
            Need.MEMBER_OR_NEWS,
            PeerCalls.LEARN,
            Need.MEMBER_OR_NEWS);

    private final Exchanges exchanges;
    private final Router router;
    private final List<ApiPath> paths = new ArrayList<>();
    /** The paths that end in a key. */
    private final List<ApiPath> keyPaths = new ArrayList<>();

    /** The entry under which requests that match no path are logged and counted. */
    private final ApiPath unknown;

    private final ApiPath allKeys;
    private final ConsoleRoutes console;
    private final ApiPath consolePath;

    /**
     * The request that the router is matching; null outside {@link #route}. Key routes use it instead of the router's
     * wrapper, which spends time on an absolute URI when it is asked for the host or the remote address.
     */
    private HttpServerRequest routed;

    ApiRouter(
            Vertx vertx,
            Exchanges exchanges,
            KeyRoutes keys,
            ListRoutes lists,
            WatchRoutes watches,
            BatchRoutes batches,
            ClusterRoutes cluster,
            ExplainRoutes explain,
            QuotaRoutes quotas,
            InternalRoutes internal,
            HealthRoutes health,
            ConsoleRoutes console) {
        this.exchanges = exchanges;
        this.console = console;
        this.router = Router.router(vertx);
        this.unknown = exchanges.path("(unknown)", Audience.PROBES);

        this.allKeys = addPath(Audience.DATA, "/kv")
                .get(Need.READ, watches.ofPrefixOr(lists::list))
                .post(Need.READ_OR_WRITE, batches::post);
        addPath(Audience.DATA, "/kv/:key")
                .get(Need.READ, watches.ofKeyOr(keys::get))
                .put(Need.WRITE, keys::put)
                .delete(Need.WRITE, exchange -> keys.writeWithoutValue(Operation.DELETE, exchange))
                .patch(Need.WRITE, exchange -> keys.writeWithoutValue(Operation.PATCH, exchange));
        addPath(Audience.DATA, BackupPageJson.PATH).post(Need.READ, lists::backupPage);

        addInternalPaths(internal);

        addPath(Audience.CLUSTER, "/cluster/nodes")
                .get(Need.MONITOR, cluster.show(new GetCluster(), ClusterJson::nodes));
        addPath(Audience.CLUSTER, "/cluster/status")
                .get(Need.MONITOR, cluster.show(new GetClusterStatus(), StatusJson::write));
        addPath(Audience.CLUSTER, "/cluster/join").post(Need.ADMIN_OR_NEWCOMER, cluster::join);
        addPath(Audience.CLUSTER, "/cluster/leave").post(Need.ADMIN, cluster::leave);
        addPath(Audience.CLUSTER, "/cluster/confirm").post(Need.ADMIN, cluster::confirm);
        addPath(Audience.CLUSTER, "/cluster/layout")
                .get(Need.MONITOR, cluster.show(new GetCluster(), LayoutJson::layout))
                .post(Need.ADMIN, cluster::setLayout);
        addPath(Audience.CLUSTER, "/cluster/layout/cancel").post(Need.ADMIN, cluster::cancelMove);
        addPath(Audience.CLUSTER, "/cluster/ring").get(Need.MONITOR, cluster.show(new GetCluster(), ClusterJson::ring));
        // Clients route their requests by these ranges, and discover the members here, so any account may read it.
        addPath(Audience.CLUSTER, "/cluster/ranges")
                .get(Need.READ_OR_WRITE, cluster.show(new GetCluster(), ClusterJson::ranges));
        addPath(Audience.CLUSTER, "/cluster/owners/:key").get(Need.MONITOR, cluster::owners);
        addPath(Audience.CLUSTER, "/cluster/explain/:key").get(Need.READ, explain::get);
        addPath(Audience.CLUSTER, "/cluster/quotas").get(Need.READ, quotas::get);
        addPath(Audience.CLUSTER, "/cluster/tasks").post(Need.READ_OR_WRITE, cluster::reportTask);

        addProbePaths(health);
        // The document is the same on every node and shows no data, so tools may read it before they have a token.
        addPath(Audience.CLUSTER, "/openapi.json").get(Need.NOTHING, new OpenApi(this::paths)::get);
        this.consolePath = addPath(Audience.BROWSERS, "/console/").get(Need.OWN_HOST, console::get);

        router.route().last().handler(this::notFound);
        router.errorHandler(400, this::notFound);
        router.errorHandler(404, this::notFound);
    }

    private void addProbePaths(HealthRoutes health) {
        addPath(Audience.PROBES, "/health").get(Need.MONITOR, health::health);
        addPath(Audience.PROBES, "/health/live").get(Need.NOTHING, health::live);
        addPath(Audience.PROBES, "/health/ready").get(Need.NOTHING, health::ready);
        addPath(Audience.PROBES, "/health/serving").get(Need.NOTHING, health::serving);
        addPath(Audience.PROBES, "/health/usable").get(Need.NOTHING, health::usable);
        addPath(Audience.PROBES, "/metrics").get(Need.MONITOR, health::metrics);
    }

    private void addInternalPaths(InternalRoutes internal) {
        addPath(Audience.NODES, "/internal/fetch/:key").get(Need.MEMBER_OR_READ, internal::fetch);
        Map<String, ApiPath> calls = new HashMap<>();
        for (PeerCall<?, ?> call : PeerCalls.all()) {
            calls.computeIfAbsent(call.route().path(), path -> addPath(Audience.NODES, path))
                    .on(
                            HttpMethod.valueOf(call.route().method()),
                            HANDSHAKE_CALLS.getOrDefault(call, Need.MEMBER),
                            internal.handler(call));
        }
    }

    List<ApiPath> paths() {
        return List.copyOf(paths);
    }

    private ApiPath addPath(Audience audience, String pattern) {
        ApiPath path = exchanges.path(pattern, audience);
        paths.add(path);
        if (pattern.endsWith(KEY)) {
            addKeyRoute(path);
        } else {
            router.route(pattern).handler(context -> {
                RequestTarget target = RequestTarget.of(context.request().uri());
                // Vert.x Web normalizes dots and slashes before matching, but only the literal path counts as a match.
                if (target.path().equals(pattern)) {
                    exchanges.run(path, context.request(), target);
                } else {
                    notFound(context);
                }
            });
        }
        return path;
    }

    /**
     * A key can be any text, so its route matches the raw path, and captures nothing. Normalizing would turn {@code a/../b}
     * into {@code b}, and the router would decode a parameter or a wildcard, and refuse {@code %zz} in its own way.
     */
    private void addKeyRoute(ApiPath path) {
        keyPaths.add(path);
        router.routeWithRegex("(?s)" + path.pattern().replace(KEY, ".*"))
                .useNormalizedPath(false)
                .setName(path.pattern())
                // The other routes come later, because they refuse a path that they cannot normalize.
                .order(Integer.MIN_VALUE + keyPaths.size())
                .handler(context -> {
                    RequestTarget target = RequestTarget.of(routed.uri());
                    // Vert.x also finds a path in ftp://host/kv/a and http://host?/kv/a.
                    if (hasPrefixOf(path, target)) {
                        exchanges.run(path, routed, target);
                    } else {
                        notFound(context);
                    }
                });
    }

    @Override
    public void handle(HttpServerRequest request) {
        try {
            RequestHead.validate(request);
        } catch (KvorumException refused) {
            exchanges.refuseAndClose(unknown, request, refused);
            return;
        }
        RequestTarget target = RequestTarget.of(request.uri());
        ApiPath path = matchKeyPath(target);
        String checksum = request.getHeader(KEY_CHECKSUM);
        if (checksum != null
                && (path == null || !RequestKeys.matchesChecksum(target.rawKey(path.pattern()), checksum))) {
            exchanges.refuse(path == null ? unknown : path, request, RequestKeys.checksumMismatch());
        } else if (target.path().equals(ALL_KEYS_PATH)
                && (allKeys.supports(request.method()) || BrowserPolicy.isPreflight(request))) {
            exchanges.run(allKeys, request, target);
        } else if (path != null || !console.takes(request, target)) {
            route(request);
        } else if (console.isOn()) {
            exchanges.run(consolePath, request, target);
        } else {
            exchanges.refuse(consolePath, request, ConsoleRoutes.turnedOff());
        }
    }

    private void route(HttpServerRequest request) {
        routed = request;
        router.handle(request);
        routed = null;
    }

    private static boolean hasPrefixOf(ApiPath keyPath, RequestTarget target) {
        return target.path()
                .regionMatches(0, keyPath.pattern(), 0, keyPath.pattern().length() - KEY.length());
    }

    /** Returns the matching path among those that end in a key; null if none matches. */
    private ApiPath matchKeyPath(RequestTarget target) {
        for (ApiPath path : keyPaths) {
            if (hasPrefixOf(path, target)) {
                return path;
            }
        }
        return null;
    }

    private void notFound(RoutingContext context) {
        exchanges.refuse(
                unknown,
                context.request(),
                new KvorumException(
                        FailureCode.NO_SUCH_ROUTE,
                        "No such API endpoint. The API is served at /kv/:key, /cluster/, /health and /metrics"));
    }
}
