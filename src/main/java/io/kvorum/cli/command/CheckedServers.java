package io.kvorum.cli.command;

import io.kvorum.cli.bulk.Cluster;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import io.kvorum.client.RawClient;
import io.kvorum.failure.FailureCode.Exit;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a command that writes many keys within one cluster, whatever {@code --server} names. Used on the command's thread.
 *
 * <ol>
 *   <li>An address is used only after it has responded to a request for its cluster's identity.
 *   <li>All addresses are rechecked while the command runs, because a node may start late or be replaced.
 *   <li>The command fails if two responses keep differing in the cluster's name or id. Fields that an old node or a proxy omits are not
 *       compared.
 * </ol>
 */
public final class CheckedServers {
    /** A node that hangs must not hold up the command for a whole timeout. */
    private static final long MAX_WAIT_MILLIS = 5_000;

    /** Each founder of a cluster proposes an id, and they need a moment to agree on the lowest. */
    private static final int RECHECKS = 6;

    private static final long RECHECK_MILLIS = 500;

    private final CommandSession session;
    private final KvClientOptions given;
    private final List<Server> servers;
    private RawClient anyServer;

    /** The cluster behind an address. The name and id are null if the node did not report them. */
    private record Identity(String address, String name, String id) {
        boolean contradicts(Identity other) {
            return differ(name, other.name) || differ(id, other.id);
        }

        private static boolean differ(String one, String other) {
            return one != null && other != null && !one.equals(other);
        }

        String description() {
            return address + " belongs to \"" + name + "\"" + (id == null ? "" : " (id " + id + ")");
        }
    }

    private final class Server {
        private final String address;
        private RawClient client;
        private Future<JsonObject> question = Future.succeededFuture();

        /** The last reported identity, which is kept while the node is down. Null before the first response. */
        private volatile Identity identity;

        Server(String address) {
            this.address = address;
        }

        Future<JsonObject> ask() {
            if (client == null) {
                client = RawClient.http(session.vertx(), only(List.of(address)));
            }
            if (question.isComplete()) {
                question = ranges(client).map(this::hear);
            }
            return question;
        }

        private JsonObject hear(JsonObject ranges) {
            if (identity == null || ranges.containsKey("cluster")) {
                identity = new Identity(address, ranges.getString("cluster"), ranges.getString("clusterId"));
            }
            return ranges;
        }
    }

    public CheckedServers(CommandSession session, KvClientOptions given) {
        this.session = session;
        this.given = given;
        this.servers = given.endpoints().stream().distinct().map(Server::new).toList();
    }

    /** Yields an empty object where the route is unknown or hidden, and fails only in an outage. */
    private static Future<JsonObject> ranges(RawClient client) {
        return client.ranges()
                .recover(failure -> failure instanceof KvClientException refusal && !Cluster.isOutage(refusal)
                        ? Future.succeededFuture(new JsonObject())
                        : Future.failedFuture(failure));
    }

    /**
     * Returns options with the addresses checked so far. Blocks only for the first responses, and while responses disagree.
     *
     * @throws KvClientException if no address has ever responded
     * @throws CliException if the addresses belong to different clusters
     */
    public KvClientOptions options() {
        if (servers.size() == 1) {
            return given;
        }
        if (identities().isEmpty()) {
            awaitFirstResponses();
        } else {
            servers.forEach(Server::ask);
        }
        return only(agreeing().stream().map(Identity::address).toList());
    }

    private void awaitFirstResponses() {
        if (anyServer == null) {
            anyServer = RawClient.http(session.vertx(), given);
        }
        // If all are down, this failure names each of them.
        Future<JsonObject> any = ranges(anyServer);
        session.await(Future.any(Future.join(askAll()).otherwiseEmpty(), after(MAX_WAIT_MILLIS)));
        if (identities().isEmpty()) {
            session.await(any);
            session.await(Future.any(askAll()));
        }
    }

    private List<Identity> agreeing() {
        for (int rechecks = 0; ; rechecks++) {
            List<Identity> known = identities();
            List<Identity> pair = known.stream()
                    .flatMap(one -> known.stream().filter(one::contradicts).map(other -> List.of(one, other)))
                    .findFirst()
                    .orElse(List.of());
            if (pair.isEmpty()) {
                return known;
            }
            if (rechecks == RECHECKS) {
                throw new CliException(
                        Exit.CONFLICT,
                        "different_clusters",
                        "The addresses lead to different clusters: "
                                + pair.get(0).description() + ", but "
                                + pair.get(1).description()
                                + ". Remove the wrong address from --server or KVORUM_SERVER");
            }
            servers.forEach(Server::ask);
            session.await(after(RECHECK_MILLIS));
        }
    }

    private List<Future<JsonObject>> askAll() {
        return servers.stream().map(Server::ask).toList();
    }

    private List<Identity> identities() {
        return servers.stream()
                .map(server -> server.identity)
                .filter(Objects::nonNull)
                .toList();
    }

    private Future<Void> after(long millis) {
        return session.vertx().timer(millis, TimeUnit.MILLISECONDS);
    }

    private KvClientOptions only(List<String> addresses) {
        return KvClientOptions.of(addresses)
                .credentials(given.credentials())
                .timeout(given.timeout())
                .retryWrites(given.retryWrites());
    }
}
