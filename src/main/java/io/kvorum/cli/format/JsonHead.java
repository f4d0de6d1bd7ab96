package io.kvorum.cli.format;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.kvorum.cli.entry.EntryForm;
import io.kvorum.cli.entry.RawJson;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Infers a JSON file's format from its first object, which may be truncated. */
final class JsonHead {
    /** An object with more members is a dictionary, which may well have the words "key" and "value". */
    private static final int MAX_MEMBERS = 20;

    private static final Set<String> ETCD = Set.of("header", EtcdItems.ARRAY, "more", "count");
    private static final Set<String> LIST = Set.of("keys", "next", "incomplete");
    private static final Set<String> VALUES = Set.of("value", "valueBase64", "siblings");

    /** Matches an object that starts a line. */
    private static final Pattern SECOND_OBJECT = Pattern.compile("\n\\{");

    /** The first token of each member's value. */
    private final Map<String, JsonToken> members = new HashMap<>();
    /** For a member that is an object, or an array which begins with one: the names in that object. */
    private final Map<String, Set<String>> inner = new HashMap<>();

    private boolean isInArray;
    private boolean isComplete;
    private boolean isOnOneLine;
    private boolean isFollowed;
    private boolean hasNoKeys;

    /** @param start the start of the file, from its first bracket */
    JsonHead(String start) throws IOException {
        try (JsonParser parser = RawJson.FACTORY.createParser(start)) {
            try {
                isInArray = parser.nextToken() == JsonToken.START_ARRAY;
                if (!isInArray || parser.nextToken() == JsonToken.START_OBJECT) {
                    readMembers(parser);
                }
                isComplete = true;
                isOnOneLine = parser.currentLocation().getLineNr() == 1;
                int end = (int) parser.currentLocation().getCharOffset();
                isFollowed = start.chars().skip(end).anyMatch(c -> !Character.isWhitespace(c));
            } catch (JsonProcessingException brokenOrCut) {
                isOnOneLine = parser.currentLocation().getLineNr() == 1;
                isFollowed = isOnOneLine && SECOND_OBJECT.matcher(start).find();
            }
        }
    }

    private void readMembers(JsonParser parser) throws IOException {
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            if (members.size() > MAX_MEMBERS) {
                parser.skipChildren();
                continue;
            }
            members.put(name, value);
            if (value == JsonToken.START_OBJECT) {
                readInner(name, parser);
            } else if (value == JsonToken.START_ARRAY) {
                readArray(name, parser);
            }
        }
    }

    private void readArray(String name, JsonParser parser) throws IOException {
        JsonToken element = parser.nextToken();
        hasNoKeys |= name.equals("keys") && element == JsonToken.END_ARRAY;
        if (element == JsonToken.START_OBJECT) {
            readInner(name, parser);
            element = parser.nextToken();
        }
        for (; element != JsonToken.END_ARRAY; element = parser.nextToken()) {
            parser.skipChildren();
        }
    }

    private void readInner(String name, JsonParser parser) throws IOException {
        Set<String> names = inner.computeIfAbsent(name, absent -> new HashSet<>());
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            if (names.size() <= MAX_MEMBERS) {
                names.add(parser.currentName());
            }
            parser.nextToken();
            parser.skipChildren();
        }
    }

    /** Whether reading more of the file cannot change the result. */
    boolean isConclusive() {
        return isFollowed;
    }

    /** Whether the file can be read line by line. */
    boolean isLine() {
        return isOnOneLine && !isInArray;
    }

    boolean has(String member) {
        return members.containsKey(member);
    }

    boolean hasOnly(String member) {
        return members.keySet().equals(Set.of(member));
    }

    /** Whether the file is a listing that is marked as incomplete. */
    boolean saysMore() {
        return members.entrySet().stream().anyMatch(member -> PageItems.saysMore(member.getKey(), member.getValue()));
    }

    /**
     * The detected format.
     *
     * @throws IOException if it is ambiguous; the message names the flag to use
     */
    FileFormat format() throws IOException {
        if (has("key") && has("flags") && has("value") && ConsulItems.MEMBERS.containsAll(members.keySet())) {
            if (isInArray || isFollowed) {
                return FileFormat.CONSUL;
            }
            throw ambiguous("one Consul key", FileFormat.CONSUL);
        }
        if (isInArray) {
            return FileFormat.RECORDS;
        }
        FileFormat answer = answerOrNull();
        if (answer != null) {
            return answer;
        }
        return isFollowed ? FileFormat.RECORDS : ofSingleObject();
    }

    private FileFormat answerOrNull() throws IOException {
        boolean hasEtcdHeader = within("header").contains("cluster_id");
        if (ETCD.containsAll(members.keySet()) && (hasEtcdHeader || (has("header") && has(EtcdItems.ARRAY)))) {
            return FileFormat.ETCD;
        }
        if (hasEtcdHeader || within(EtcdItems.ARRAY).contains("key")) {
            throw ambiguous("etcdctl output", FileFormat.ETCD);
        }
        Set<String> first = within("keys");
        boolean isListed = first.contains("key") && (first.contains("timestamp") || first.contains("siblings"));
        if (LIST.containsAll(members.keySet()) && (isListed || hasNoKeys)) {
            return FileFormat.LIST;
        }
        if (first.contains("key")) {
            throw ambiguous("\"kvorum list\" output", FileFormat.LIST);
        }
        return null;
    }

    private Set<String> within(String member) {
        return inner.getOrDefault(member, Set.of());
    }

    private FileFormat ofSingleObject() throws IOException {
        boolean hasOnlyOwn = !members.isEmpty() && members.keySet().stream().allMatch(EntryForm::isMember);
        boolean hasValue = VALUES.stream().anyMatch(this::has);
        if (hasOnlyOwn && has("key") && (hasValue || !isComplete)) {
            return FileFormat.RECORDS;
        }
        boolean mayBeRecord =
                hasOnlyOwn ? has("key") || !isComplete : hasLike("key") && hasLike("val|value|valuebase64|siblings");
        if (mayBeRecord && members.size() <= MAX_MEMBERS) {
            throw ambiguous("one key-value record", FileFormat.RECORDS);
        }
        return FileFormat.OBJECT;
    }

    private boolean hasLike(String pattern) {
        return members.keySet().stream()
                .anyMatch(name -> name.toLowerCase(Locale.ROOT).matches(pattern));
    }

    private static IOException ambiguous(String reading, FileFormat format) {
        return new IOException("the format is ambiguous. Use --format " + format + " to import the file as " + reading
                + ", or --format " + FileFormat.OBJECT + " to import each top-level field as a key");
    }
}
