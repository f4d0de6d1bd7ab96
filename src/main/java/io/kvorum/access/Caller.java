package io.kvorum.access;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.Operation;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.WriteRequest;
import io.kvorum.version.ConflictPolicy;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The sender of a request, with its rights. Access checks use only the key's name, so a refusal never reveals whether a key exists.
 *
 * @param name the account's name, the subject of a JWT without an account, or the node's id; null if anonymous
 */
public record Caller(Kind kind, String name, Rights rights) {
    /** An anonymous caller with all rights, where authentication is not required. */
    public static final Caller ANYBODY = new Caller(Kind.NOBODY, null, Rights.ALL);
    /** A caller without rights, who is unknown or not yet authenticated. */
    public static final Caller NOBODY = new Caller(Kind.NOBODY, null, Rights.NONE);

    /** How the caller authenticated. */
    public enum Kind {
        NOBODY,
        TOKEN,
        CERTIFICATE,
        JWT,
        NODE
    }

    /** A node that calls an internal route. */
    public static Caller node(String id) {
        return new Caller(Kind.NODE, id, Rights.ALL);
    }

    public boolean isAccount() {
        return kind != Kind.NOBODY && kind != Kind.NODE;
    }

    /** Throws FORBIDDEN unless the caller may perform the operation on this key. */
    public void require(Operation operation, String key) {
        if (operation.isWrite() && !rights.mayWrite(key)) {
            throw lacks(Rights.WRITE, " for this key; " + reach(Rights.WRITE, rights.write()));
        }
        if (!operation.isWrite() && !rights.mayRead(key)) {
            throw lacks(Rights.READ, " for this key; " + reach(Rights.READ, rights.read()));
        }
    }

    /**
     * Throws FORBIDDEN if a write's response could reveal stored data and the caller may not read the key.
     *
     * @param conflicts the conflict policy. With siblings, the response to any write shows them
     */
    public void requireSight(String key, RequestOptions options, ConflictPolicy conflicts) {
        if (rights.mayRead(key)) {
            return;
        }
        boolean isConditional = WriteRequest.needsPaxos(options) || options.contains(RequestFields.ABSENT_SINCE);
        if (isConditional || conflicts == ConflictPolicy.SIBLINGS || WriteRequest.returnsValue(options)) {
            String writes = isConditional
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
     * Creates the error for a missing right.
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
