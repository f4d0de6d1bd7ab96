package io.kvorum.cli;

import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.failure.FailureCode;
import io.kvorum.failure.FailureCode.Exit;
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
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code --wait} of the commands that change the members: they end when the next change is safe. */
final class WaitOption {
    private static final int DEFAULT_SECONDS = 600;
    private static final long PAUSE_MILLIS = 500;
    private static final long REMINDER_MILLIS = 5_000;

    /** A member that takes longer is asked again: the others' answers are worth telling meanwhile. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final Set<FailureCode> REFUSALS = Set.of(
            FailureCode.UNAUTHENTICATED,
            FailureCode.FORBIDDEN,
            FailureCode.TOO_MANY_FAILED_LOGINS,
            FailureCode.FOREIGN_HOST);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--wait",
            description =
                    "Wait until every member holds its keys by the new list, and tell on stderr how far they are.")
    private boolean wanted;

    @Option(
            names = "--wait-seconds",
            paramLabel = "TIME",
            description = "Wait at most so long: 90, 5m, 1h30m (default " + DEFAULT_SECONDS + "), then exit with 5.")
    private String seconds;

    /** To be called before anything is changed. */
    void check() {
        if (mostSeconds() < 1) {
            throw new ParameterException(command.commandLine(), "--wait-seconds is at least 1, found " + seconds);
        }
    }

    private long mostSeconds() {
        return seconds == null
                ? DEFAULT_SECONDS
                : DurationOption.read(command.commandLine(), "--wait-seconds", seconds, TimeUnit.SECONDS)
                        .toSeconds();
    }

    /**
     * Blocks until the members have settled, if that was asked for.
     *
     * @param servers whom the command asked
     * @param changed the members, as {@code GET /cluster/nodes} answers
     * @param safe what may be done then
     */
    void await(Console console, KvClientOptions servers, JsonObject changed, String safe) {
        if (!wanted && seconds == null) {
            return;
        }
        long most = mostSeconds();
        try (Session session = new Session()) {
            Vertx vertx = session.vertx();
            Members members = new Members(vertx, servers, changed);
            Future<Void> deadline = vertx.timer(most, TimeUnit.SECONDS);
            Future<Void> reminder = deadline;
            Settling told = null;
            while (true) {
                Settling now = session.await(members.look());
                if (now.isDone()) {
                    tell(console, now.conclusion(safe));
                    return;
                }
                members.requireAccess(now);
                if (deadline.isComplete()) {
                    throw new CliException(
                            Exit.UNAVAILABLE,
                            "still_waiting",
                            "The change is made, but after " + most + " s it is not safe yet to go on: " + now);
                }
                if (now.differsFrom(told) || reminder.isComplete()) {
                    tell(console, "waiting: " + now);
                    told = now;
                    reminder = vertx.timer(REMINDER_MILLIS, TimeUnit.MILLISECONDS);
                }
                session.await(vertx.timer(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            }
        }
    }

    private static void tell(Console console, String sentence) {
        console.err().println("kvorum: " + sentence);
        console.err().flush();
    }

    /** The members, asked one by one. */
    private static final class Members {
        private final Vertx vertx;
        private final KvClientOptions servers;
        private final RawClient anyServer;
        private final Map<String, RawClient> clients = new HashMap<>();
        private JsonObject list;

        /** By address, why the last look brought no health. */
        private final Map<String, Throwable> failures = new ConcurrentHashMap<>();

        Members(Vertx vertx, KvClientOptions servers, JsonObject list) {
            this.vertx = vertx;
            this.servers = servers;
            this.anyServer = RawClient.http(vertx, servers.timeout(PATIENCE));
            this.list = list;
        }

        /** How far they are now, by the newest list: somebody else may change it meanwhile. */
        Future<Settling> look() {
            return anyServer.clusterNodes().otherwise(list).compose(answer -> {
                if (answer.getLong("epoch", 0L) > list.getLong("epoch", 0L)) {
                    list = answer;
                }
                return healths().map(healths -> Settling.of(list, healths)).compose(this::withVoters);
            });
        }

        /** An older version has neither a status nor voters. */
        private Future<Settling> withVoters(Settling keys) {
            return keys.isDone()
                    ? anyServer.clusterStatus().map(keys::withVoters).otherwise(keys)
                    : Future.succeededFuture(keys);
        }

        /** The servers too: from here a member may have another address than the others know it by, as one in a container has. */
        private Future<Map<String, JsonObject>> healths() {
            Set<String> addresses = new LinkedHashSet<>(servers.endpoints());
            for (Object member : list.getJsonArray("nodes", new JsonArray())) {
                addresses.add(((JsonObject) member).getString("address"));
            }
            Map<String, JsonObject> healths = new HashMap<>();
            List<Future<?>> answers = new ArrayList<>();
            failures.clear();
            for (String address : addresses) {
                answers.add(client(address)
                        .health()
                        .onSuccess(health -> healths.put(health.getString("id"), health))
                        .onFailure(failure -> failures.put(address, failure))
                        .otherwiseEmpty());
            }
            return Future.all(answers).map(all -> healths);
        }

        private RawClient client(String address) {
            return clients.computeIfAbsent(
                    address,
                    one -> RawClient.http(
                            vertx,
                            KvClientOptions.of(endpoints(one))
                                    .credentials(servers.credentials())
                                    .timeout(PATIENCE)));
        }

        /** The list of members has no schemes, so that of the servers holds. */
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
            // Members may be plain behind a proxy that ends TLS. But a token that was given for https never goes
            // without.
            return servers.credentials().namesAccount()
                    ? List.of("https://" + address)
                    : List.of("https://" + address, "http://" + address);
        }

        /** Waiting does not mend a refusal, and each further question would be another failed login. */
        void requireAccess(Settling now) {
            for (Object entry : list.getJsonArray("nodes", new JsonArray())) {
                JsonObject member = (JsonObject) entry;
                if (now.isSilent(member.getString("id"))
                        && failures.get(member.getString("address")) instanceof KvClientException failure
                        && isLasting(failure)) {
                    throw new CliException(
                            Failures.exitStatus(failure),
                            Failures.name(failure),
                            "The change is made, but " + member.getString("id") + " cannot be asked how far it is: "
                                    + failure.detail());
                }
            }
        }

        private static boolean isLasting(KvClientException failure) {
            return failure.code().filter(REFUSALS::contains).isPresent()
                    || Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                            .anyMatch(CertificateException.class::isInstance);
        }
    }
}
