package io.kvorum.access;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Who sent a request. What it refuses depends on the key's name alone, so no refusal tells whether a key exists.
 *
 * @param name of the account, subject of a JWT that has none, or id of the node; null for nobody
 */
public record Caller(Kind kind, String name, Rights rights) {
    /** Who proved nothing, where nothing is asked. */
    public static final Caller ANYBODY = new Caller(Kind.NOBODY, null, Rights.ALL);
    /** Who is not known, or not yet. */
    public static final Caller NOBODY = new Caller(Kind.NOBODY, null, Rights.NONE);

    /** How somebody proved who they are. */
    public enum Kind {
        NOBODY,
        TOKEN,
        CERTIFICATE,
        JWT,
        NODE
    }

    /** A node on a route that is for nodes. */
    public static Caller node(String id) {
        return new Caller(Kind.NODE, id, Rights.ALL);
    }

    public boolean isAccount() {
        return kind != Kind.NOBODY && kind != Kind.NODE;
    }

    /** Refuses with FORBIDDEN what the caller may not do to this key. */
    public void require(Operation operation, String key) {
        if (operation.isWrite() && !rights.mayWrite(key)) {
            throw lacks(Rights.WRITE, " for this key; " + reach(Rights.WRITE, rights.write()));
        }
        if (!operation.isWrite() && !rights.mayRead(key)) {
            throw lacks(Rights.READ, " for this key; " + reach(Rights.READ, rights.read()));
        }
    }

    /**
     * Refuses with FORBIDDEN a write whose answer may show what others wrote, unless the caller may read the key.
     *
     * @param conflicts where siblings are kept, the answer to any write shows them
     */
    public void requireSight(String key, RequestOptions options, ConflictPolicy conflicts) {
        if (!rights.mayRead(key)
                && (conflicts == ConflictPolicy.SIBLINGS
                        || WriteRequest.returnsValue(options)
                        || WriteRequest.needsPaxos(options))) {
            String writes = WriteRequest.needsPaxos(options)
                    ? "Conditional and atomic writes"
                    : conflicts == ConflictPolicy.SIBLINGS
                            ? "Writes that keep conflicting values (siblings)"
                            : "Writes with returnBody";
            throw lacks(
                    Rights.READ,
                    " for this key. " + writes + " require read permission because they can reveal stored data");
        }
    }

    /** Refuses with FORBIDDEN unless the caller may read every key that begins with the prefix. */
    public void requireAllUnder(String prefix) {
        if (!rights.mayRead(prefix)) {
            throw lacks(Rights.READ, " for this prefix; " + reach(Rights.READ, rights.read()));
        }
    }

    /** As {@link Rights#readableUnder}; refuses with FORBIDDEN when there can be no such keys. */
    public List<String> listable(String prefix) {
        List<String> readable = rights.readableUnder(prefix);
        if (readable.isEmpty()) {
            throw new KvorumException(
                    FailureCode.FORBIDDEN,
                    "Account \"" + name + "\" is not allowed to list the requested keys; "
                            + reach(Rights.READ, rights.read()),
                    Map.of("right", Rights.READ));
        }
        return readable;
    }

    private static String reach(String right, List<String> prefixes) {
        if (prefixes.isEmpty()) {
            return "it cannot " + right + " any keys";
        }
        int last = prefixes.size() - 1;
        String others = last == 0 ? "" : String.join("\", \"", prefixes.subList(0, last)) + "\" or \"";
        return "it can only " + right + " keys that begin with \"" + others + prefixes.get(last) + "\"";
    }

    /**
     * The refusal for want of a right.
     *
     * @param more the rest of the sentence
     */
    public KvorumException lacks(String right, String more) {
        String who = kind == Kind.NODE ? "Node " + name : "Account \"" + name + "\"";
        return new KvorumException(
                FailureCode.FORBIDDEN, who + " does not have " + right + " permission" + more, Map.of("right", right));
    }

    /** For the audit trail, for example {@code token:shop}. */
    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + (name == null ? "" : ":" + name);
    }
}
