package io.kvorum.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import io.kvorum.bus.ConfiguredRules;
import io.kvorum.config.KvorumConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.request.ETags;
import io.kvorum.request.RequestFields;
import io.kvorum.request.RequestOptions;
import io.kvorum.request.RequestRules;
import io.kvorum.version.Value;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/** Good bodies of writes, and what they say by rules of their own. */
final class Bodies {
    static final RequestRules RULES = ConfiguredRules.of(KvorumConfig.defaults());

    private static final int MAX_BYTES = KvorumConfig.defaults().limits().valueBytes();
    private static final List<String> TYPES = List.of("image/png", "text/plain; charset=utf-8", "a/b;c=\"d\\\"e\"");

    private Bodies() {}

    static List<byte[]> puts(Random random) {
        List<byte[]> bodies = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            bodies.add(put(new JsonObject(), random).encode().getBytes(UTF_8));
        }
        return bodies;
    }

    /** Adds the members of a put. */
    static JsonObject put(JsonObject body, Random random) {
        if (random.nextBoolean()) {
            String text = io.kvorum.version.RandomRecords.text(random, 6);
            body.put("value", random.nextInt(4) == 0 ? new JsonObject().put("a", List.of(1.50, text)) : text);
        } else {
            byte[] bytes = new byte[random.nextInt(20)];
            random.nextBytes(bytes);
            body.put("valueBase64", Base64.getEncoder().encodeToString(bytes));
            if (random.nextBoolean()) {
                body.put("contentType", TYPES.get(random.nextInt(TYPES.size())));
            }
        }
        return body;
    }

    /** What an object of {@link JsonOracle#objectWithDocument} stores, null when it must be refused. */
    static Value value(JsonNode object) {
        if (!JsonOracle.areTexts(object, "valueBase64", "contentType")) {
            return null;
        }
        String base64 = JsonOracle.text(object, "valueBase64");
        String type = JsonOracle.text(object, "contentType");
        boolean goodType = type == null || isType(type);
        if (object.has("value") == (base64 != null) || !goodType) {
            return null;
        }
        if (object.path("value").isBinary()) {
            byte[] document = ((BinaryNode) object.get("value")).binaryValue();
            return type != null || document.length > MAX_BYTES ? null : new Value(document, null, true);
        }
        if (object.has("value")) {
            String text = JsonOracle.text(object, "value");
            return JsonOracle.isUnicode(text) ? bounded(text.getBytes(UTF_8), type) : null;
        }
        try {
            return bounded(Base64.getDecoder().decode(base64), type);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static Value bounded(byte[] bytes, String type) {
        return bytes.length > MAX_BYTES ? null : new Value(bytes, type);
    }

    static boolean isType(String text) {
        String token = "[A-Za-z0-9!#$%&'*+.^_`|~-]+";
        return text.length() <= 255 && text.matches("(?s)" + token + "/" + token + " *(;[ -~]*)?");
    }

    /** The options with these conditions, each of which may be null; null when one must be refused. */
    static RequestOptions withConditions(RequestOptions options, String ifMatch, String ifNoneMatch) {
        try {
            return options.with(RequestFields.IF_MATCH, ifMatch == null ? null : ETags.ofIfMatch(ifMatch))
                    .with(RequestFields.IF_NONE_MATCH, ifNoneMatch == null ? null : ETags.ofIfNoneMatch(ifNoneMatch));
        } catch (KvorumException malformed) {
            return null;
        }
    }
}
