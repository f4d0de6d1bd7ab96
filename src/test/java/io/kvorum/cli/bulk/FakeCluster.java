package io.kvorum.cli.bulk;

import io.kvorum.cli.entry.RawJson;
import io.kvorum.cli.entry.RawJson.NotReadable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Keeps the last write of each key and lists them in pages of two. Fails when told to. */
final class FakeCluster implements Cluster {
    private static final int PAGE = 2;

    /** Values as JSON, or what was written beside them. */
    final TreeMap<String, List<String>> keys = new TreeMap<>();
    /** Each batch as it came. */
    final List<List<String>> batches = new ArrayList<>();
    /** Taken by the next writes, one each: a code, or an empty text for success. */
    final Deque<String> codes = new ArrayDeque<>();

    boolean keepsSiblings;
    long rested;
    Runnable beforeBatch = () -> {};

    @Override
    public Supplier<String> page(String prefix, String after) {
        List<String> entries = new ArrayList<>();
        String last = null;
        boolean more = false;
        for (Map.Entry<String, List<String>> key : (after == null ? keys : keys.tailMap(after, false)).entrySet()) {
            if (key.getKey().startsWith(prefix)) {
                more = entries.size() == PAGE;
                if (more) {
                    break;
                }
                last = key.getKey();
                entries.add(entry(last, key.getValue()));
            }
        }
        String next = more ? ",\"next\":" + RawJson.string(last) : "";
        return () -> "{\"keys\":[" + String.join(",", entries) + "]" + next + "}";
    }

    private static String entry(String key, List<String> values) {
        String name = "{\"key\":" + RawJson.string(key);
        return values.size() == 1
                ? name + "," + values.get(0) + "}"
                : name + ",\"siblings\":[{" + String.join("},{", values) + "}]}";
    }

    @Override
    public Supplier<List<String>> batch(List<String> puts) {
        beforeBatch.run();
        batches.add(puts);
        List<String> outcomes = puts.stream().map(this::put).toList();
        return () -> outcomes;
    }

    private String put(String put) {
        String code = codes.isEmpty() ? "" : codes.poll();
        if (!code.isEmpty()) {
            return "{\"status\":503,\"code\":\"" + code + "\",\"detail\":\"Detail of " + code + "\"}";
        }
        try {
            Map<String, String> members = RawJson.members(put);
            String key = RawJson.text(members.remove("key"));
            String context = members.remove("context");
            List<String> stored = new ArrayList<>();
            members.forEach((name, value) -> stored.add("\"" + name + "\":" + value));
            String value = String.join(",", stored);
            List<String> values = keys.computeIfAbsent(key, k -> new ArrayList<>());
            // A context names how many values were seen, which were the first ones.
            int seen = context == null ? 0 : Math.min(values.size(), Integer.parseInt(RawJson.text(context)));
            if (!keepsSiblings) {
                values.clear();
            } else if (context != null) {
                values.subList(0, seen).clear();
            }
            values.remove(value);
            values.add(value);
            String siblings = values.size() > 1 ? ",\"siblings\":[{" + String.join("},{", values) + "}]" : "";
            return "{\"status\":200,\"context\":\"" + values.size() + "\"" + siblings + "}";
        } catch (NotReadable e) {
            throw new AssertionError(put, e);
        }
    }

    @Override
    public long beganMillis() {
        return 0;
    }

    @Override
    public void rest(long millis) {
        rested += millis;
    }
}
