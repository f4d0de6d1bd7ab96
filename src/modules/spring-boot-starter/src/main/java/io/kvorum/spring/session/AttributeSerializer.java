package io.kvorum.spring.session;

import io.kvorum.spring.serialization.JavaSerializer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serializes attributes in the format that the application has chosen, and still reads those from before that choice. */
final class AttributeSerializer {
    private static final Logger LOG = LoggerFactory.getLogger(AttributeSerializer.class);

    private final JavaSerializer java;
    private SessionSerializer custom;

    AttributeSerializer(List<String> allowedClasses, ClassLoader classLoader) {
        this.java = new JavaSerializer("kvorum.session.allowed-classes", allowedClasses, classLoader);
    }

    void use(SessionSerializer serializer) {
        custom = serializer;
    }

    /** Also reads the result, so that the request which sets a wrong attribute fails, and not a later one on another server. */
    byte[] serialize(String name, Object value) {
        try {
            byte[] bytes = custom == null ? java.serialize(value) : custom.serialize(value);
            deserialize(bytes);
            return bytes;
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "The session attribute \"" + oneLine(name) + "\" cannot be stored: " + reason(e), e);
        }
    }

    /** The bytes of a value without any check, only to be compared. Empty when the value cannot be serialized. */
    Optional<byte[]> snapshot(Object value) {
        try {
            return Optional.of(custom == null ? JavaSerializer.snapshot(value) : custom.serialize(value));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }

    Object deserialize(byte[] bytes) throws IOException {
        if (custom == null) {
            return java.deserialize(bytes);
        }
        if (JavaSerializer.recognizes(bytes)) {
            try {
                return java.deserialize(bytes);
            } catch (IOException e) {
                LOG.trace("Built-in Java deserialization failed; trying the application's serializer", e);
            }
        }
        return custom.deserialize(bytes);
    }

    /** Null for an attribute that cannot be read. A failure would lock the browser out for as long as it has the cookie. */
    Object readOrWarn(String name, byte[] bytes) {
        try {
            return deserialize(bytes);
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    "The session attribute \"{}\" cannot be read and is treated as absent: {}",
                    oneLine(name),
                    reason(e));
            return null;
        }
    }

    private static String reason(Exception failure) {
        return oneLine(Objects.requireNonNullElse(failure.getMessage(), failure.toString()));
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }
}
