package io.kvorum.sim.scenarios;

import io.kvorum.bus.BusMessage;
import io.kvorum.bus.StorageMessages;
import io.kvorum.cluster.Incarnation;
import io.kvorum.cluster.Incarnations;
import io.kvorum.failure.KvorumException;
import io.kvorum.node.state.StateFile;
import io.kvorum.replication.transfer.ReadGate;
import io.kvorum.sim.cluster.SimNode;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.Record;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Implements the scenario command {@code follow}. It adds one node's internal events to the transcript: the incarnation that each peer
 * remembers of it, its storage requests, and which reads it serves. Consecutive identical lines on a subject are omitted.
 */
final class NodeTracer {
    private final SimNode node;
    /** The calls to show, identified by the first word of their {@link MessageText} description. */
    private final Set<String> kinds;

    private final Transcript transcript;
    /** The latest line on each subject. */
    private final Map<String, String> lastLines = new HashMap<>();

    /** Creates a tracer, which takes effect once it is passed to {@link SteppedNetwork#follow}. */
    NodeTracer(SimNode node, Set<String> kinds, Transcript transcript) {
        this.node = node;
        this.kinds = kinds;
        this.transcript = transcript;
    }

    boolean shows(String caller, String description) {
        return node.id().equals(caller) && kinds.contains(description.replaceFirst("\\W.*", ""));
    }

    /** Records which incarnation of this node a peer remembers, the first time that peer reports it. */
    void onKnowsHeader(String from, String to, String knowsOrNull) {
        if (kinds.contains("Remembers") && node.id().equals(to) && !to.equals(from)) {
            String text = knowsOrNull == null ? "nothing" : ofIncarnation(Incarnation.parse(knowsOrNull));
            if (lastLines.putIfAbsent(from, text) == null) {
                transcript.message(from, to, "Remembers(" + text + ")");
            }
        }
    }

    void onBusMessage(SimNode sender, BusMessage<?> message) {
        if (!sender.equals(node)) {
            return;
        }
        if (message instanceof StorageMessages.SaveFile file) {
            outputIfChanged(file.name(), "saves " + file.name() + ofContent(file));
        } else if (message instanceof StorageMessages.RenewActor) {
            outputIfChanged("actor", "takes a new actor");
        } else if (message instanceof StorageMessages.SetAside aside) {
            outputIfChanged("records", "sets aside " + MessageText.join(aside.records(), Record::key));
        } else if (message instanceof StorageMessages.Remove remove) {
            outputIfChanged("records", "removes " + remove.key());
        }
    }

    /** Records which reads the node serves, if that has changed. */
    void observe() {
        if (node.isRunning() && node.process().coordinator() != null) {
            outputIfChanged(
                    "reads", ofGate(node.process().coordinator().members().readGate()));
        }
    }

    private void outputIfChanged(String subject, String text) {
        if (!text.equals(lastLines.put(subject, text))) {
            transcript.output(node.id() + " " + text);
        }
    }

    private static String ofGate(ReadGate gate) {
        if (gate.isConfirmed()) {
            return gate.isClosed()
                    ? "is confirmed, but still receives ranges"
                    : "is confirmed, and serves all its keys";
        }
        try {
            gate.held();
            return "serves the ranges that replicas have vouched for";
        } catch (KvorumException refused) {
            return "serves no reads";
        }
    }

    private static String ofContent(StorageMessages.SaveFile file) {
        try {
            if (file.name().equals(StateFile.INCARNATIONS.name())) {
                Incarnations saved = Incarnations.fromJson(file.content());
                return ": generation " + saved.own().generation()
                        + (saved.isQuarantined() ? ", files need a check" : "");
            }
            if (file.name().equals(StateFile.SETTLED.name())) {
                return ": " + MessageText.ofMembers(StateFile.SETTLED.decoder().decode(file.content()));
            }
            return "";
        } catch (MalformedRecordException e) {
            throw new AssertionError("Cannot decode " + file.name(), e);
        }
    }

    static String ofIncarnation(Incarnation incarnation) {
        return incarnation.generation() + "-" + incarnation.starts();
    }
}
