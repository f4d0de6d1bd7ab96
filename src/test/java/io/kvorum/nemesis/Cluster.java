package io.kvorum.nemesis;

import io.kvorum.check.History;
import io.kvorum.check.Violation;
import io.kvorum.check.Violation.Promise;
import io.kvorum.process.Jvm;
import io.kvorum.process.LocalNode;
import io.kvorum.process.LocalNodes;
import io.kvorum.replication.RepairMode;
import io.kvorum.testing.Coverage;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Nodes, and the history of their clients' calls. A crash counts as a violation. Closing it kills the nodes. */
class Cluster implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private final NemesisSettings settings;
    private final LocalNodes nodes;
    private final History history;
    private final Coverage coverage = new Coverage();
    private final long began = System.nanoTime();
    private volatile boolean closing;

    Cluster(NemesisSettings settings, LocalNodes nodes) {
        this.settings = settings;
        this.nodes = nodes.use(jvm()).set(settings.assignments());
        this.history = new History(
                settings.policy(), NemesisSettings.N, settings.repair() == RepairMode.BLOCKING ? NemesisSettings.W : 0);
        for (LocalNode node : nodes.all()) {
            node.onCrash(report -> history.broken(new Violation(Promise.NO_SURPRISE, report)));
        }
    }

    static Jvm jvm() {
        return Jvm.current().withFlags("-Xmx128m").withTimeout(PATIENCE);
    }

    NemesisSettings settings() {
        return settings;
    }

    List<LocalNode> nodes() {
        return nodes.all();
    }

    LocalNode node(String id) {
        return nodes().stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow();
    }

    History history() {
        return history;
    }

    /** What happened how often. */
    Coverage coverage() {
        return coverage;
    }

    /** Whether it is being taken down; nobody may call the nodes' addresses any more, which soon belong to nobody. */
    boolean isClosing() {
        return closing;
    }

    void startNodes() {
        nodes().forEach(LocalNode::start);
        awaitWhole();
    }

    void awaitReady() {
        nodes().forEach(LocalNode::awaitReady);
    }

    /** Waits until every node is ready and reaches every other. */
    void awaitWhole() {
        awaitReady();
        nodes.awaitConnected();
    }

    /** What happened so far, for people. */
    String report() {
        long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
        return String.format(Locale.ROOT, "%s: %d s, %s%n%s", settings, seconds, history.counts(), coverage);
    }

    @Override
    public void close() {
        closing = true;
        nodes.close();
    }
}
