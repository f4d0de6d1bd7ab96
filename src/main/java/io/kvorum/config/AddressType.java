package io.kvorum.config;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** An optional address to connect to, in normalized form. An empty variable or flag means null. */
final class AddressType extends ConfigType<String> {
    static final String RANGE = "host:port (port 1..65535, host not a wildcard)";

    @Override
    String fromJson(JsonNode json, Complaint complaint) {
        if (json.isNull()) {
            return null;
        }
        if (!json.isTextual()) {
            complaint.add("", show(json), expected());
            return null;
        }
        return normal(json.textValue(), complaint);
    }

    @Override
    String fromText(String text, Complaint complaint) {
        return text.isEmpty() ? null : normal(text, complaint);
    }

    @Override
    boolean canBeEmpty() {
        return true;
    }

    @Override
    void check(String value, Complaint complaint) {
        if (value != null) {
            normal(value, complaint);
        }
    }

    private static String normal(String text, Complaint complaint) {
        Address address = callable("", text, complaint);
        return address == null ? null : address.toString();
    }

    /** Parses an address. If it is malformed or cannot be connected to, reports an error at this suffix and returns null. */
    static Address callable(String suffix, String text, Complaint complaint) {
        try {
            Address address = Address.parse(text);
            if (!Address.isWildcard(address.host()) && address.port() > 0) {
                return address;
            }
            String fault = address.port() == 0 ? "the port cannot be 0" : "the host cannot be a wildcard";
            complaint.add(suffix, show(text), "a reachable address; " + fault);
        } catch (IllegalArgumentException e) {
            complaint.add(suffix, show(text) + " (" + e.getMessage() + ")", "a valid host:port");
        }
        return null;
    }

    @Override
    Object toJson(String value) {
        return value;
    }

    @Override
    String name() {
        return "string or null";
    }

    @Override
    String range() {
        return RANGE;
    }

    @Override
    String expected() {
        return "a host:port string or null";
    }

    @Override
    JsonObject schema() {
        return new JsonObject()
                .put("type", new JsonArray().add("string").add("null"))
                .put("pattern", Address.PATTERN);
    }
}
