package io.kvorum.cli.keys;

import io.kvorum.cli.backup.KeyImport;
import io.kvorum.cli.command.CheckedServers;
import io.kvorum.cli.command.CliException;
import io.kvorum.cli.command.CommandSession;
import io.kvorum.cli.command.Failures;
import io.kvorum.client.BatchOutcome;
import io.kvorum.client.BatchRequest;
import io.kvorum.client.DeleteOptions;
import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientException;
import io.kvorum.client.KvClientOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Deletes many keys on the thread of a command. */
final class Deletion {
    private final CommandSession session;
    private final CheckedServers servers;
    private final Map<List<String>, KvClient> clients = new HashMap<>();
    private final DeleteOptions options;
    private long count;

    Deletion(CommandSession session, KvClientOptions servers, DeleteOptions options) {
        this.session = session;
        this.servers = new CheckedServers(session, servers);
        this.options = options;
    }

    /** A client for the addresses checked so far. */
    KvClient client() {
        KvClientOptions usable = servers.options();
        return clients.computeIfAbsent(usable.endpoints(), changed -> KvClient.http(session.vertx(), usable));
    }

    /** Tries to delete every key. Then throws the first failure, if any, with the number of keys known to be deleted. */
    void delete(List<String> keys) {
        List<BatchRequest> requests =
                keys.stream().map(key -> BatchRequest.delete(key, options)).toList();
        KvClientException failure = null;
        for (BatchOutcome outcome : session.await(client().batch(requests))) {
            if (outcome.succeeded()) {
                count++;
            } else if (failure == null) {
                failure = outcome.failure();
            }
        }
        if (failure != null) {
            throw count == 0
                    ? failure
                    : new CliException(
                            Failures.exitStatus(failure),
                            Failures.name(failure),
                            "Failed after deleting " + KeyImport.formatKeyCount(count) + ": " + failure.detail());
        }
    }

    long count() {
        return count;
    }
}
