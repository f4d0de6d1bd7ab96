package io.kvorum.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.api.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The keys that released starters wrote. */
public final class ReleasedEntries {
    private ReleasedEntries() {}

    /** Restores a fixture of 0.4.0, whose namespace is "released". */
    public static JsonNode restore(String file) throws IOException {
        return restore("69a770a", file);
    }

    /** Writes the entries of a fixture to the shared node, and returns the fixture. */
    public static JsonNode restore(String commit, String file) throws IOException {
        JsonNode fixture =
                new ObjectMapper().readTree(Files.readString(Path.of("../../test/resources/released", commit, file)));
        for (JsonNode entry : fixture.get("entries")) {
            byte[] bytes = entry.get("value").binaryValue();
            String type = entry.get("contentType").asText();
            SharedNode.KV.put(
                    entry.get("key").asText(), type.isEmpty() ? new String(bytes, UTF_8) : Value.ofBytes(bytes, type));
        }
        return fixture;
    }
}
