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
import io.vertx.core.Future;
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

    /** The latest batch, which runs while the next keys are listed and sent. */
    private Future<List<BatchOutcome>> running = Future.succeededFuture(List.of());

    /** The first failure; null while there is none. */
    private KvClientException failure;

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

    /** Begins to delete the keys, and waits for the earlier ones. If one of those has failed, throws as {@link #finish} does. */
    void delete(List<String> keys) {
        Future<List<BatchOutcome>> earlier = running;
        running = client().batch(keys.stream()
                .map(key -> BatchRequest.delete(key, options))
                .toList());
        await(earlier);
        if (failure != null) {
            finish();
        }
    }

    /** Waits for all deletes, and returns their number. Throws the first failure, if any, with the number of keys known to be deleted. */
    long finish() {
        await(running);
        if (failure != null) {
            throw count == 0
                    ? failure
                    : new CliException(
                            Failures.exitStatus(failure),
                            Failures.name(failure),
                            "Failed after deleting " + KeyImport.formatKeyCount(count) + ": " + failure.detail());
        }
        return count;
    }

    private void await(Future<List<BatchOutcome>> batch) {
        for (BatchOutcome outcome : session.await(batch)) {
            if (outcome.succeeded()) {
                count++;
            } else if (failure == null) {
                failure = outcome.failure();
            }
        }
    }
}
