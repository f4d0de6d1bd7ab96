package io.kvorum.cli.transfer;

import io.kvorum.cli.transfer.RawJson.NotReadable;
import io.kvorum.failure.FailureCode;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What became of one read or write of a batch.
 *
 * @param code of a failure, empty for none
 * @param siblings whether other values stand beside the one that was written
 * @param context covers all that stand there, as JSON; may be null unless there are siblings
 */
record ItemOutcome(String code, String detail, boolean siblings, String context) {
    /** In the write as it was sent, which is no place in the file. */
    private static final Pattern PLACE = Pattern.compile(" \\(line 1, column [0-9]+\\)");

    private static final ItemOutcome ONLY_VALUE = new ItemOutcome("", "", false, null);

    static ItemOutcome read(String json) {
        if (json.startsWith("{\"status\":200,") && !json.contains("\"siblings\"")) {
            return ONLY_VALUE;
        }
        try {
            Map<String, String> members = RawJson.members(json);
            String code = RawJson.text(members.get("code"));
            boolean succeeded = code == null && "200".equals(members.get("status"));
            String detail = RawJson.text(members.get("detail"));
            return new ItemOutcome(
                    succeeded ? "" : code == null ? "error" : code,
                    detail == null
                            ? "the write failed, and the node gave no reason"
                            : PLACE.matcher(detail).replaceAll(""),
                    members.containsKey("siblings"),
                    members.get("context"));
        } catch (NotReadable e) {
            return new ItemOutcome("error", "cannot parse the node's response: " + e.getMessage(), false, null);
        }
    }

    boolean succeeded() {
        return code.isEmpty();
    }

    boolean is(FailureCode failure) {
        return code.equals(failure.code());
    }

    /** Why it failed, for a message. */
    String reason() {
        return detail + " (" + code + ")";
    }

    /** Whether the same write may succeed later. To write a value twice does no harm. */
    boolean passing() {
        return !succeeded()
                && FailureCode.fromCode(code)
                        .map(known -> known.retryable() || known == FailureCode.OUTCOME_UNKNOWN)
                        .orElse(false);
    }
}
