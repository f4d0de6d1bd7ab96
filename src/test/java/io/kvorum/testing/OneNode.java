package io.kvorum.testing;

import io.kvorum.client.KvClient;
import io.kvorum.client.KvClientOptions;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A JUnit extension that runs one in-process node and a client for all tests of a class. Register it in a static field. */
public final class OneNode implements BeforeAllCallback, AfterAllCallback {
    private static final String ID = "node1";

    private final Supplier<Path> directory;
    private TestNodes nodes;
    private KvClient client;

    /** @param directory supplies the data directory lazily, because JUnit injects a temporary directory only after construction */
    public OneNode(Supplier<Path> directory) {
        this.directory = directory;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        nodes = new TestNodes(directory.get()).withLongTimeouts();
        nodes.startWithoutAwaitingPeers(ID);
        client = KvClient.http(vertx(), options());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        nodes.close();
    }

    public String address() {
        return nodes.address(ID);
    }

    /** Returns client options whose timeout is long enough for a busy machine. */
    public KvClientOptions options() {
        return KvClientOptions.of(address()).timeout(Duration.ofSeconds(30));
    }

    public Vertx vertx() {
        return nodes.vertx(ID);
    }

    public KvClient client() {
        return client;
    }
}
