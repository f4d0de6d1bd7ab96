package io.kvorum.cluster;

import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.json.JsonBytes;
import io.kvorum.port.Entropy;
import io.kvorum.version.MalformedRecordException;
import io.kvorum.version.StrictJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A node's restart history, by which lost data is detected: its current incarnation, its earlier ones, and the latest
 * that it knows of each other node. On disk, this is one line of JSON:
 * <pre>{"own":"1-3-5f0c2a9be1d34c77","past":["1-2-77aa02c1b3d4e5f6"],"known":{"node2":"1-9-a6b1c2d3e4f50617"},
 * "checksum":"1c291ca3"}</pre>
 *
 * <p>Immutable; callable from any thread.
 */
public final class Incarnations {
    /** How many earlier starts are remembered. If a peer names an older start, that start is assumed to be genuine. */
    private static final int PAST = 64;

    private static final String QUARANTINED = "quarantined";
    private static final String HANDED_OVER = "handedOver";
    private static final String UNCHECKED_LEVEL = "uncheckedLevel";

    private static final String EXCLUSIONS = "exclusions";

    private final Incarnation own;
    private final String ownText;
    /** The earlier starts of this generation, latest first, each at the count to which it had advanced. */
    private final List<Incarnation> past;

    private final SortedMap<String, String> known;

    private final boolean quarantined;
    private final boolean handedOver;
    private final int uncheckedLevel;
    private final Exclusions exclusions;

    private Incarnations(
            Incarnation own,
            List<Incarnation> past,
            SortedMap<String, String> known,
            boolean quarantined,
            boolean handedOver,
            int uncheckedLevel,
            Exclusions exclusions) {
        this.exclusions = exclusions;
        this.handedOver = quarantined && handedOver;
        this.quarantined = quarantined;
        this.uncheckedLevel = uncheckedLevel;
        this.own = own;
        this.past = List.copyOf(past);
        this.ownText = own.toString();
        this.known = Collections.unmodifiableSortedMap(known);
    }

    /** The history of a node that knows no other node. */
    public static Incarnations of(Incarnation own) {
        return new Incarnations(own, List.of(), new TreeMap<>(), false, false, 0, Exclusions.NONE);
    }

    public Incarnation own() {
        return own;
    }

    /** This node's incarnation as text. */
    public String ownText() {
        return ownText;
    }

    /** The latest known incarnation of another node as text, or null if none is known. */
    public String knownText(String node) {
        return known.get(node);
    }

    /** The latest incarnation known of another node. */
    public Optional<Incarnation> knownOf(String node) {
        return Optional.ofNullable(known.get(node)).map(Incarnation::parse);
    }

    /** Whether the text names this start or an earlier one on these files. */
    boolean isOwn(String incarnationOrNull) {
        return Stream.concat(Stream.of(own), past.stream())
                .anyMatch(start -> Incarnation.isSameStart(start.toString(), incarnationOrNull));
    }

    /** Whether this data directory has ever known another node. */
    public boolean knowAnybody() {
        return !known.isEmpty();
    }

    /** The ids of all other nodes that this data directory has ever known. */
    public Set<String> knownNodes() {
        return known.keySet();
    }

    /** The next start with the same data. */
    public Incarnations startedAgain(Entropy entropy) {
        List<Incarnation> before = new ArrayList<>(past.size() + 1);
        before.add(own);
        before.addAll(past.subList(0, Math.min(past.size(), PAST - 1)));
        return new Incarnations(
                own.startedAgain(entropy), before, known, quarantined, handedOver, uncheckedLevel, exclusions);
    }

    /**
     * The history after a peer has revealed, by remembering {@code remembered} of this node, that this node has lost
     * data.
     */
    public Incarnations renewed(Incarnation remembered, Entropy entropy) {
        return new Incarnations(
                own.renewedAfter(remembered, entropy),
                List.of(),
                known,
                quarantined,
                false,
                uncheckedLevel,
                exclusions.forgetting());
    }

    /**
     * The history after further writes in the same start. An earlier copy of the node's files is then
     * {@linkplain #isBehind behind}.
     */
    public Incarnations advanced() {
        return new Incarnations(own.advanced(), past, known, quarantined, handedOver, uncheckedLevel, exclusions);
    }

    /**
     * Whether the records come from old files, and must still be checked for values that the other nodes have purged.
     */
    public boolean isQuarantined() {
        return quarantined;
    }

    /**
     * Whether the files that await their check were the only copies of their keys, and other members took these keys
     * over when the node left. Those members are then the witnesses.
     */
    public boolean hasHandedOver() {
        return handedOver;
    }

    Incarnations withHandover(boolean on) {
        return new Incarnations(own, past, known, quarantined, on, uncheckedLevel, exclusions);
    }

    public Incarnations withQuarantine(boolean on) {
        return new Incarnations(own, past, known, on, handedOver, uncheckedLevel, exclusions);
    }

    /**
     * The level that the files used before they rose to level 7 or higher, if they may have been old at the time and have
     * not been checked since; otherwise 0.
     */
    public int uncheckedLevel() {
        return uncheckedLevel;
    }

    public Incarnations withUncheckedLevel(int level) {
        return new Incarnations(own, past, known, quarantined, handedOver, level, exclusions);
    }

    public Exclusions exclusions() {
        return exclusions;
    }

    public Incarnations withExclusions(Exclusions changed) {
        return new Incarnations(own, past, known, quarantined, handedOver, uncheckedLevel, changed);
    }

    /**
     * Whether a peer remembers a start or writes of this node that this node does not, which means that this node has
     * lost data.
     */
    public boolean isBehind(Incarnation remembered) {
        if (remembered.generation() != own.generation()) {
            return remembered.generation() > own.generation();
        }
        if (remembered.starts() >= own.starts()) {
            return !remembered.equals(own);
        }
        Incarnation atThatCount = own;
        for (Incarnation earlier : past) {
            if (earlier.starts() < remembered.starts()) {
                return !atThatCount.isSameStart(remembered);
            }
            atThatCount = earlier;
        }
        boolean isRemembered = past.size() < PAST || atThatCount.starts() == remembered.starts();
        return isRemembered && !atThatCount.isSameStart(remembered);
    }

    /** This history with the incarnation that another node reported, unless a later one is already known. */
    public Incarnations heard(String node, Incarnation incarnation) {
        String before = known.get(node);
        if (before != null && !incarnation.follows(Incarnation.parse(before))) {
            return this;
        }
        SortedMap<String, String> more = new TreeMap<>(known);
        more.put(node, incarnation.toString());
        return new Incarnations(own, past, more, quarantined, handedOver, uncheckedLevel, exclusions);
    }

    /**
     * Whether a call brings no new incarnation. This check is cheap, because it runs for every call.
     *
     * @param incarnation the other node's own incarnation, or null if it sent none
     * @param knows the incarnation that the other node knows of this one, or null if it sent none
     */
    public boolean agree(String node, String incarnation, String knows) {
        return incarnation != null && incarnation.equals(known.get(node)) && ownText.equals(knows);
    }

    /** Encodes the history as one line of JSON that ends with a checksum, without a newline. */
    public byte[] toJson() {
        return JsonBytes.sealed(json -> {
            if (quarantined) {
                json.writeBooleanField(QUARANTINED, true);
            }
            if (handedOver) {
                json.writeBooleanField(HANDED_OVER, true);
            }
            if (uncheckedLevel != 0) {
                json.writeNumberField(UNCHECKED_LEVEL, uncheckedLevel);
            }
            if (!exclusions.equals(Exclusions.NONE)) {
                json.writeStringField(EXCLUSIONS, exclusions.toString());
            }
            json.writeStringField("own", ownText);
            json.writeArrayFieldStart("past");
            for (Incarnation earlier : past) {
                json.writeString(earlier.toString());
            }
            json.writeEndArray();
            json.writeObjectFieldStart("known");
            for (var entry : known.entrySet()) {
                json.writeStringField(entry.getKey(), entry.getValue());
            }
            json.writeEndObject();
        });
    }

    /**
     * Parses the output of {@link #toJson}.
     *
     * @throws MalformedRecordException if the checksum fails or the content has any other form
     */
    public static Incarnations fromJson(byte[] line) throws MalformedRecordException {
        return StrictJson.readSealed(line, "restart history", json -> {
            boolean quarantined = QUARANTINED.equals(json.nextFieldName());
            if (quarantined) {
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_TRUE);
                json.nextToken();
            }
            boolean handedOver = HANDED_OVER.equals(json.currentName());
            if (handedOver) {
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_TRUE);
                json.nextToken();
            }
            int uncheckedLevel = 0;
            if (UNCHECKED_LEVEL.equals(json.currentName())) {
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_NUMBER_INT);
                uncheckedLevel = json.getIntValue();
                json.nextToken();
            }
            Exclusions exclusions = Exclusions.NONE;
            if (EXCLUSIONS.equals(json.currentName())) {
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_STRING);
                exclusions = Exclusions.parse(json.getText());
                json.nextToken();
            }
            if (!"own".equals(json.currentName())) {
                throw new IllegalArgumentException("the field \"own\" is missing");
            }
            StrictJson.expect(json.nextToken(), JsonToken.VALUE_STRING);
            Incarnation own = Incarnation.parse(json.getText());
            StrictJson.field(json, "past");
            StrictJson.expect(json.nextToken(), JsonToken.START_ARRAY);
            List<Incarnation> past = new ArrayList<>();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                StrictJson.expect(json.currentToken(), JsonToken.VALUE_STRING);
                past.add(Incarnation.parse(json.getText()));
            }
            StrictJson.field(json, "known");
            StrictJson.expect(json.nextToken(), JsonToken.START_OBJECT);
            SortedMap<String, String> known = new TreeMap<>();
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String node = json.currentName();
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_STRING);
                known.put(node, Incarnation.parse(json.getText()).toString());
            }
            StrictJson.end(json);
            return new Incarnations(own, past, known, quarantined, handedOver, uncheckedLevel, exclusions);
        });
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Incarnations other
                && own.equals(other.own)
                && past.equals(other.past)
                && known.equals(other.known)
                && quarantined == other.quarantined
                && handedOver == other.handedOver
                && uncheckedLevel == other.uncheckedLevel
                && exclusions.equals(other.exclusions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(own, past, known, quarantined, handedOver, uncheckedLevel, exclusions);
    }

    @Override
    public String toString() {
        return own + " knowing " + known;
    }
}
