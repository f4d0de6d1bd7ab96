package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.Item;
import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import io.kvorum.failure.FailureCode;
import io.kvorum.version.ContextToken;
import io.kvorum.version.HybridTimestamp;
import io.kvorum.version.MalformedRecordException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The outcome of one read or write in a batch.
 *
 * @param code the failure code, or empty on success
 * @param siblings how many the key has, including tombstones; 1 unless the response lists several
 * @param json the response
 */
record ItemResponse(String code, String detail, int siblings, String json) {
    /** Matches a position in a node's error message. It is removed, because it refers to the request and not to the file. */
    private static final Pattern PLACE = Pattern.compile(" \\(line 1, column [0-9]+\\)");

    static ItemResponse read(String json) {
        if (json.startsWith("{\"status\":200,") && !json.contains("\"siblings\"")) {
            return new ItemResponse("", "", 1, json);
        }
        try {
            Map<String, String> members = RawJson.members(json);
            String code = RawJson.text(members.get("code"));
            boolean succeeded = code == null && "200".equals(members.get("status"));
            String detail = RawJson.text(members.get("detail"));
            return new ItemResponse(
                    succeeded ? "" : code == null ? "error" : code,
                    detail == null
                            ? "the write failed, and the node gave no reason"
                            : PLACE.matcher(detail).replaceAll(""),
                    code == null && members.containsKey("siblings")
                            ? RawJson.elements(members.get("siblings")).size()
                            : 1,
                    json);
        } catch (NotReadable e) {
            return new ItemResponse("error", "cannot parse the node's response: " + e.getMessage(), 1, "{}");
        }
    }

    boolean succeeded() {
        return code.isEmpty();
    }

    boolean is(FailureCode failure) {
        return code.equals(failure.code());
    }

    /** The context that covers all siblings, as a JSON string. */
    String context() {
        return RawJson.string(RawJson.textOfMember(json, "context"));
    }

    /** Whether a condition failed because the key has exactly one value. */
    boolean namesOneValue() {
        return is(FailureCode.PRECONDITION_FAILED) && RawJson.textOfMember(json, "etag") != null;
    }

    /** Whether a read has found only values of the entry, and one of them twice. A retry leaves such siblings. */
    boolean showsDuplicatesOf(Item.Entry entry) {
        List<String> puts = EntryForm.putsOfResponse(json);
        Set<Map<String, String>> held = EntryForm.comparable(puts);
        return held.size() < puts.size() && EntryForm.comparable(entry.puts()).containsAll(held);
    }

    /** Whether a read has found at least one of the entry's values, but not all. */
    boolean showsOnlySomeOf(Item.Entry entry) {
        Set<Map<String, String>> saved = EntryForm.comparable(entry.puts());
        Set<Map<String, String>> held = EntryForm.comparable(EntryForm.putsOfResponse(json));
        return !held.containsAll(saved) && !Collections.disjoint(held, saved);
    }

    /** The timestamp of the key's latest write, as text that sorts by time, or empty. For a delete, only the context has it. */
    String newestTimestamp(String key) {
        return newest(key).map(HybridTimestamp::toString).orElse("");
    }

    /** Whether the key's latest write or delete came after this time. */
    boolean isNewer(String key, long millis) {
        return newest(key).filter(timestamp -> timestamp.millis() > millis).isPresent();
    }

    private Optional<HybridTimestamp> newest(String key) {
        String context = RawJson.textOfMember(json, "context");
        try {
            return context == null
                    ? Optional.empty()
                    : Optional.of(ContextToken.decode(key, context).timestamp());
        } catch (MalformedRecordException ofAnotherVersion) {
            return Optional.empty();
        }
    }

    /** Why it failed, for a message. */
    String reason() {
        return detail + " (" + code + ")";
    }

    /** Whether a retry may succeed. Unknown outcomes count, because writing a value twice is harmless. */
    boolean passing() {
        return !succeeded()
                && FailureCode.fromCode(code)
                        .map(known -> known.retryable() || known == FailureCode.OUTCOME_UNKNOWN)
                        .orElse(false);
    }
}
