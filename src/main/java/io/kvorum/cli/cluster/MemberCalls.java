package io.kvorum.cli.cluster;

import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.Failures;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.failure.FailureCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Polls each member for its progress with a change. */
final class MemberCalls {
    /** A short timeout, so that a slow member does not delay reporting on the others. The next poll asks it again. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final Set<FailureCode> REFUSALS = Set.of(
            FailureCode.UNAUTHENTICATED,
            FailureCode.FORBIDDEN,
            FailureCode.TOO_MANY_FAILED_LOGINS,
            FailureCode.FOREIGN_HOST);

    private final Vertx vertx;
    private final KvClientOptions servers;
    private final RawClient anyServer;
    private final Map<String, RawClient> clients = new HashMap<>();
    private JsonObject list;

    /** The failures of the last poll, by address. */
    private final Map<String, Throwable> failures = new ConcurrentHashMap<>();

    MemberCalls(Vertx vertx, KvClientOptions servers, JsonObject list) {
        this.vertx = vertx;
        this.servers = servers;
        this.anyServer = RawClient.http(vertx, servers.timeout(PATIENCE));
        this.list = list;
    }

    /** Polls the members once. Refreshes the member list first, because someone else may have changed it. */
    Future<Settling> look(DownMembers down) {
        return anyServer.clusterNodes().otherwise(list).compose(answer -> {
            if (answer.getLong("epoch", 0L) >= list.getLong("epoch", 0L)) {
                list = answer;
            }
            return healths()
                    .map(healths -> Settling.of(list, healths, down))
                    .compose(this::withSources)
                    .compose(this::withVoters);
        });
    }

    /** Fetches the running tasks; none if the status does not arrive in time. */
    Future<AwaitedTasks> tasks() {
        return anyServer.clusterStatus().map(AwaitedTasks::in).otherwise(AwaitedTasks.NONE);
    }

    private Future<Settling> withSources(Settling keys) {
        return keys.mayBeBlocked()
                ? askAll(RawClient::clusterNodes).map(lists -> keys.withSources(lists.values()))
                : Future.succeededFuture(keys);
    }

    /** Without a status, the keys alone decide. */
    private Future<Settling> withVoters(Settling keys) {
        return keys.isDone()
                ? anyServer.clusterStatus().map(keys::withVoters).otherwise(keys)
                : Future.succeededFuture(keys);
    }

    private Future<Map<String, JsonObject>> healths() {
        return askAll(RawClient::health).map(answers -> {
            Map<String, JsonObject> healths = new HashMap<>();
            answers.values().forEach(health -> healths.put(health.getString("id"), health));
            return healths;
        });
    }

    /**
     * Calls all members, and returns the responses by address. The {@code --server} addresses are called too, because a member's advertised
     * address may be unreachable from here, as with containers.
     */
    Future<Map<String, JsonObject>> askAll(Function<RawClient, Future<JsonObject>> call) {
        Set<String> addresses = new LinkedHashSet<>(servers.endpoints());
        for (Object member : list.getJsonArray("nodes", new JsonArray())) {
            addresses.add(((JsonObject) member).getString("address"));
        }
        Map<String, JsonObject> answers = new ConcurrentHashMap<>();
        List<Future<?>> calls = new ArrayList<>();
        failures.clear();
        for (String address : addresses) {
            calls.add(call.apply(client(address))
                    .onSuccess(answer -> answers.put(address, answer))
                    .onFailure(failure -> failures.put(address, failure))
                    .otherwiseEmpty());
        }
        return Future.all(calls).map(all -> answers);
    }

    RawClient client(String address) {
        return clients.computeIfAbsent(
                address,
                one -> RawClient.http(
                        vertx,
                        KvClientOptions.of(endpoints(one))
                                .credentials(servers.credentials())
                                .timeout(PATIENCE)));
    }

    /** Member addresses have no scheme, so they take that of the {@code --server} addresses. */
    private List<String> endpoints(String address) {
        if (servers.endpoints().contains(address)) {
            return List.of(address);
        }
        boolean isTls = servers.endpoints().stream()
                .anyMatch(server -> server.contains("://")
                        ? server.toLowerCase(Locale.ROOT).startsWith("https:")
                        : servers.credentials().impliesTls());
        if (!isTls) {
            return List.of("http://" + address);
        }
        // Members may use plain HTTP behind a TLS proxy, but a token meant for HTTPS is never sent that way.
        return servers.credentials().namesAccount()
                ? List.of("https://" + address)
                : List.of("https://" + address, "http://" + address);
    }

    /** Fails if a member denies access. Waiting would not help, and each poll would be another failed login. */
    void requireAccess(Predicate<String> isSilent) {
        for (Object entry : list.getJsonArray("nodes", new JsonArray())) {
            JsonObject member = (JsonObject) entry;
            if (isSilent.test(member.getString("id"))
                    && failures.get(member.getString("address")) instanceof KvClientException failure
                    && isLasting(failure)) {
                String id = member.getString("id");
                String why = failure.status() == FailureCode.UNAUTHENTICATED.status()
                        ? "authentication failed on " + id + ". Check your credentials, and make sure that every node"
                                + " has the current accounts file"
                        : "the request to " + id + " failed. " + failure.detail();
                throw new CliException(
                        Failures.exitStatus(failure),
                        Failures.name(failure),
                        "The change was accepted, but its progress could not be checked because " + why);
            }
        }
    }

    static boolean isLasting(KvClientException failure) {
        return failure.code().filter(REFUSALS::contains).isPresent()
                || Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(CertificateException.class::isInstance);
    }
}
