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
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's own life, the starts before it, and the latest that it knows of each other node. One line of JSON on disk:
 *
 * <pre>{"own":"1-3-5f0c2a9be1d34c77","past":["1-2-77aa02c1b3d4e5f6"],"known":{"node2":"1-9-a6b1c2d3e4f50617"},
 * "checksum":"1c291ca3"}</pre>
 *
 * <p>Immutable; callable from any thread.
 */
public final class Incarnations {
    /** So many earlier starts are remembered. When another node names an older one, it is believed. */
    private static final int PAST = 64;

    private static final String QUARANTINED = "quarantined";

    private final Incarnation own;
    private final String ownText;
    /** The starts of this generation before the present one, each as far as it advanced, latest first. */
    private final List<Incarnation> past;

    private final SortedMap<String, String> known;

    private final boolean quarantined;

    private Incarnations(
            Incarnation own, List<Incarnation> past, SortedMap<String, String> known, boolean quarantined) {
        this.quarantined = quarantined;
        this.own = own;
        this.past = List.copyOf(past);
        this.ownText = own.toString();
        this.known = Collections.unmodifiableSortedMap(known);
    }

    /** A node that knows of nobody else. */
    public static Incarnations of(Incarnation own) {
        return new Incarnations(own, List.of(), new TreeMap<>(), false);
    }

    public Incarnation own() {
        return own;
    }

    /** The own life as text. */
    public String ownText() {
        return ownText;
    }

    /** The latest known life of another node as text, null when none is known. */
    public String knownText(String node) {
        return known.get(node);
    }

    /** Whether any other node was ever heard of with these data. */
    public boolean knowAnybody() {
        return !known.isEmpty();
    }

    /** The ids of all other nodes that were ever heard of with these data. */
    public Set<String> knownNodes() {
        return known.keySet();
    }

    /** The next start with the same data. */
    public Incarnations startedAgain(Entropy entropy) {
        List<Incarnation> before = new ArrayList<>(past.size() + 1);
        before.add(own);
        before.addAll(past.subList(0, Math.min(past.size(), PAST - 1)));
        return new Incarnations(own.startedAgain(entropy), before, known, quarantined);
    }

    /** What follows when another node remembers {@code remembered} of this one, and so knows that it lost data. */
    public Incarnations renewed(Incarnation remembered, Entropy entropy) {
        return new Incarnations(own.renewedAfter(remembered, entropy), List.of(), known, quarantined);
    }

    /** The same start after further writes. A copy of the files from before is then {@linkplain #isBehind behind}. */
    public Incarnations advanced() {
        return new Incarnations(own.advanced(), past, known, quarantined);
    }

    /** Whether the records come from old files, and have yet to be checked for values that the others have purged. */
    public boolean isQuarantined() {
        return quarantined;
    }

    public Incarnations withQuarantine(boolean on) {
        return new Incarnations(own, past, known, on);
    }

    /** Whether another node remembers a start or writes of this one that this one does not: its data are not all it once had. */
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

    /** The same with what another node tells of itself, unless that is older than what is known. */
    public Incarnations heard(String node, Incarnation incarnation) {
        String before = known.get(node);
        if (before != null && !incarnation.follows(Incarnation.parse(before))) {
            return this;
        }
        SortedMap<String, String> more = new TreeMap<>(known);
        more.put(node, incarnation.toString());
        return new Incarnations(own, past, more, quarantined);
    }

    /**
     * Whether a call tells nothing new: cheap, for it is asked with every call.
     *
     * @param incarnation what the other node says of itself, null when nothing
     * @param knows what it knows of this one, null when nothing
     */
    public boolean agree(String node, String incarnation, String knows) {
        return incarnation != null && incarnation.equals(known.get(node)) && ownText.equals(knows);
    }

    /** One line of JSON without its newline, closed by a checksum. */
    public byte[] toJson() {
        return JsonBytes.sealed(json -> {
            if (quarantined) {
                json.writeBooleanField(QUARANTINED, true);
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
     * Reads what {@link #toJson} wrote.
     *
     * @throws MalformedRecordException when the checksum fails or the content is something else
     */
    public static Incarnations fromJson(byte[] line) throws MalformedRecordException {
        return StrictJson.readSealed(line, "restart history", json -> {
            boolean quarantined = QUARANTINED.equals(json.nextFieldName());
            if (quarantined) {
                StrictJson.expect(json.nextToken(), JsonToken.VALUE_TRUE);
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
            return new Incarnations(own, past, known, quarantined);
        });
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof Incarnations other
                && own.equals(other.own)
                && past.equals(other.past)
                && known.equals(other.known)
                && quarantined == other.quarantined;
    }

    @Override
    public int hashCode() {
        return Objects.hash(own, past, known, quarantined);
    }

    @Override
    public String toString() {
        return own + " knowing " + known;
    }
}
