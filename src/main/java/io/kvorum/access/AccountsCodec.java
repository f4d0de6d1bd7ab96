package io.kvorum.access;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The file of accounts, with one account on each line so that changes are easy to review:
 *
 * <pre>{"accounts": [
 *   {"name":"shop","sha256":"…","rights":["read:shop/","write:shop/"],"expires":"2030-01-01T00:00:00Z","changedBy":"ann"}
 * ]}</pre>
 *
 * <p>Unknown members are refused: a misspelt {@code expires} must not mean never. Errors quote no values, which may be tokens.
 */
public final class AccountsCodec {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
    private static final List<String> MEMBERS =
            List.of("name", "sha256", "commonName", "jwtSubject", "rights", "expires", "revoked", "changedBy");

    private AccountsCodec() {}

    public static String encode(Accounts accounts) {
        return accounts.all().stream()
                .map(account -> "\n  " + json(account))
                .collect(Collectors.joining(",", "{\"accounts\": [", "\n]}\n"));
    }

    private static ObjectNode json(Account account) {
        ObjectNode json = JSON.createObjectNode().put("name", account.name());
        putIfThere(json, "sha256", account.sha256());
        putIfThere(json, "commonName", account.commonName());
        putIfThere(json, "jwtSubject", account.jwtSubject());
        ArrayNode rights = json.putArray("rights");
        account.rights().words().forEach(rights::add);
        putIfThere(json, "expires", account.expires());
        if (account.revoked()) {
            json.put("revoked", true);
        }
        putIfThere(json, "changedBy", account.changedBy());
        return json;
    }

    private static void putIfThere(ObjectNode json, String member, Object value) {
        if (value != null) {
            json.put(member, value.toString());
        }
    }

    /**
     * Parses an accounts file.
     *
     * @throws IllegalArgumentException if it is invalid; the message is a clause that ends a sentence about the file
     */
    public static Accounts decode(String text) {
        JsonNode root = tree(text);
        if (!root.path("accounts").isArray() || root.size() != 1) {
            throw new IllegalArgumentException(
                    "expected a JSON object of the form {\"accounts\": […]}. Run \"kvorum token create\" to generate"
                            + " the file");
        }
        List<Account> accounts = new ArrayList<>();
        for (JsonNode json : root.get("accounts")) {
            try {
                accounts.add(account(json));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("in entry " + (accounts.size() + 1) + ", " + e.getMessage(), e);
            }
        }
        return new Accounts(accounts);
    }

    private static JsonNode tree(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            String where = e.getLocation() == null
                    ? ""
                    : " at line " + e.getLocation().getLineNr() + ", column "
                            + e.getLocation().getColumnNr();
            throw new IllegalArgumentException("malformed JSON or a duplicate field" + where);
        }
    }

    private static Account account(JsonNode json) {
        if (!json.isObject()) {
            throw new IllegalArgumentException("the account must be a JSON object");
        }
        if (!json.properties().stream().allMatch(member -> MEMBERS.contains(member.getKey()))) {
            throw new IllegalArgumentException(
                    "the account has an unknown field. Valid fields are " + String.join(", ", MEMBERS));
        }
        if (json.has("revoked") && !json.get("revoked").isBoolean()) {
            throw new IllegalArgumentException("\"revoked\" must be true or false");
        }
        return new Account(
                text(json, "name"),
                text(json, "sha256"),
                text(json, "commonName"),
                text(json, "jwtSubject"),
                rights(json.path("rights")),
                moment(text(json, "expires")),
                json.path("revoked").booleanValue(),
                text(json, "changedBy"));
    }

    private static String text(JsonNode json, String member) {
        if (json.hasNonNull(member) && !json.get(member).isTextual()) {
            throw new IllegalArgumentException("\"" + member + "\" must be a string");
        }
        return json.path(member).textValue();
    }

    private static Rights rights(JsonNode json) {
        List<String> words = new ArrayList<>();
        json.forEach(word -> words.add(word.asText()));
        if (!json.isArray() || !words.stream().allMatch(Rights::isOne)) {
            throw new IllegalArgumentException(
                    "\"rights\" must be an array of strings. Each string must be \"read:PREFIX\", \"write:PREFIX\","
                            + " \"monitor\" or \"admin\" (case-sensitive)");
        }
        return Rights.of(words);
    }

    private static Instant moment(String text) {
        try {
            return text == null ? null : Instant.parse(text);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("\"expires\" must be a timestamp like 2030-12-24T20:15:00Z");
        }
    }
}
