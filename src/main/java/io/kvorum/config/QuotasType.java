package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvorum.storage.quota.Quota;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotas: an object from prefix to limit, or the text {@code PREFIX=LIMIT} with commas between them. */
final class QuotasType extends ConfigType<List<Quota>> {
    private static final int MAX = 100;
    private static final long MAX_BYTES = 1L << 50;
    private static final String PERCENT_PATTERN = "([0-9]{1,16}(\\.[0-9]{1,3})?) ?%";
    private static final Pattern PERCENT = Pattern.compile(PERCENT_PATTERN);
    /** The comma between quotas. A comma within a number stays in its limit, so that the error can show both interpretations. */
    private static final Pattern SEPARATOR = Pattern.compile(",(?![0-9][^=,]*+(,|$))");

    private static final String LIMITS = "a size such as 2GiB or a percentage such as 40%";
    private static final String FEW = "a list of at most " + MAX + " quotas";

    @Override
    List<Quota> fromJson(JsonNode json, Complaint complaint) {
        if (json.isTextual()) {
            return fromText(json.textValue(), complaint);
        }
        List<Quota> quotas = new ArrayList<>();
        if (!json.isObject() || json.size() > MAX) {
            complaint.add("", show(json), expected());
            return quotas;
        }
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            JsonNode limit = entry.getValue();
            add(entry.getKey(), limit.isTextual() ? limit.textValue() : limit.toString(), quotas, complaint);
        }
        return quotas;
    }

    @Override
    List<Quota> fromText(String text, Complaint complaint) {
        List<Quota> quotas = new ArrayList<>();
        String[] items = text.isEmpty() ? new String[0] : SEPARATOR.split(text, -1);
        if (items.length > MAX) {
            complaint.add("", items.length + " quotas", FEW);
            return quotas;
        }
        if (!Arrays.stream(items).allMatch(item -> item.contains("="))) {
            complaint.add("", show(text), "a list of prefix=limit pairs, such as logs/=2GiB,cache/=40%");
            return quotas;
        }
        for (String item : items) {
            int equals = item.lastIndexOf('=');
            add(item.substring(0, equals).stripLeading(), item.substring(equals + 1), quotas, complaint);
        }
        return quotas;
    }

    private static void add(String prefix, String limit, List<Quota> quotas, Complaint complaint) {
        Matcher percent = PERCENT.matcher(Unit.strip(limit));
        if (percent.matches()) {
            quotas.add(Quota.ofPercent(prefix, Double.parseDouble(percent.group(1))));
            return;
        }
        try {
            Unit.BYTES
                    .parse(limit)
                    .ifPresentOrElse(
                            bytes -> quotas.add(new Quota(prefix, bytes, false)),
                            () -> complaint.add("", invalidLimit(show(limit), prefix), LIMITS));
        } catch (Unit.AmbiguousException e) {
            complaint.add("", ConfigError.ambiguous(show(limit)) + " for the prefix " + show(prefix), e.getMessage());
        }
    }

    @Override
    boolean canBeEmpty() {
        return true;
    }

    @Override
    void check(List<Quota> quotas, Complaint complaint) {
        if (quotas.size() > MAX) {
            complaint.add("", quotas.size() + " quotas", FEW);
            return;
        }
        Set<String> seen = new HashSet<>();
        for (Quota quota : quotas) {
            String prefix = quota.prefix();
            if (!StandardCharsets.UTF_8.newEncoder().canEncode(prefix)) {
                complaint.add("", ConfigError.HAS + "an invalid prefix " + show(prefix), "valid Unicode text");
            } else if (prefix.getBytes(StandardCharsets.UTF_8).length > LimitsConfig.LONGEST_KEY) {
                String found = ConfigError.HAS + "a prefix that is too long (" + show(prefix) + ")";
                complaint.add("", found, "at most " + LimitsConfig.LONGEST_KEY + " bytes");
            } else if (!seen.add(prefix)) {
                complaint.add("", ConfigError.HAS + "two quotas for the prefix " + show(prefix), "one per prefix");
            } else if (quota.limit() < 0 || quota.limit() > MAX_BYTES || quota.percent() > 100) {
                String range = quota.isPercent() ? "a percentage between 0% and 100%" : "a size between 0 and 1024TiB";
                complaint.add("", invalidLimit(limit(quota), prefix), range);
            }
        }
    }

    private static String invalidLimit(Object limit, String prefix) {
        return ConfigError.HAS + "an invalid limit (" + limit + ") for the prefix " + show(prefix);
    }

    private static Object limit(Quota quota) {
        return quota.isPercent() ? Unit.plain(BigDecimal.valueOf(quota.percent())) + "%" : (Object) quota.limit();
    }

    @Override
    Object toJson(List<Quota> quotas) {
        JsonObject json = new JsonObject();
        quotas.forEach(quota -> json.put(quota.prefix(), limit(quota)));
        return json;
    }

    @Override
    String name() {
        return "object";
    }

    @Override
    String range() {
        return "at most " + MAX + " prefixes, each with a size or a percentage";
    }

    @Override
    String expected() {
        return "an object like {\"cache/\": \"40%\", \"logs/\": \"2GiB\"}, with at most " + MAX + " prefixes";
    }

    @Override
    JsonObject schema() {
        JsonObject limit = new JsonObject()
                .put("type", JsonArray.of("integer", "string"))
                .put("minimum", 0)
                .put("pattern", "^ *(" + PERCENT_PATTERN + "|" + IntegerType.SIZE_PATTERN + ") *$");
        return new JsonObject()
                .put("type", JsonArray.of("object", "string"))
                .put("maxProperties", MAX)
                .put("additionalProperties", limit);
    }
}
