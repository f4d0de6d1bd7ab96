package io.kvorum.spring.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.spring.serialization.JavaSerializer;
import java.io.IOException;
import java.io.InvalidClassException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.springframework.util.ReflectionUtils;

/**
 * Java serialization, after a fingerprint of the fields of all classes in the value. Serialization alone accepts an old entry of a record,
 * or of a class with a {@code serialVersionUID}, and leaves each new field null or zero.
 */
final class JavaCacheSerializer implements CacheSerializer {
    private static final List<String> SPRING_DATA_PAGES = List.of("org.springframework.data.domain.*");

    private static final ClassValue<Long> FINGERPRINTS = new ClassValue<>() {
        @Override
        protected Long computeValue(Class<?> type) {
            Set<String> fields = new TreeSet<>();
            ReflectionUtils.doWithFields(
                    type,
                    field -> fields.add(field.getDeclaringClass().getName() + "." + field.getName() + ":"
                            + field.getGenericType().getTypeName()),
                    JavaCacheSerializer::isStoredData);
            CRC32 checksum = new CRC32();
            checksum.update(String.join(";", fields).getBytes(UTF_8));
            return checksum.getValue();
        }
    };

    private final JavaSerializer serializer;

    JavaCacheSerializer(List<String> allowedClasses, ClassLoader classLoader) {
        this.serializer = new JavaSerializer(
                "kvorum.cache.allowed-classes",
                Stream.concat(SPRING_DATA_PAGES.stream(), allowedClasses.stream())
                        .toList(),
                classLoader);
    }

    /** The JDK keeps its serialized forms compatible, and servers on different JDKs should share their entries. */
    private static boolean isStoredData(Field field) {
        return !Modifier.isStatic(field.getModifiers())
                && !Modifier.isTransient(field.getModifiers())
                && !field.getDeclaringClass().getName().startsWith("java.");
    }

    @Override
    public byte[] serialize(String cacheName, Object value) throws IOException {
        byte[] serialized = serializer.serialize(value);
        return ByteBuffer.allocate(Long.BYTES + serialized.length)
                .putLong(read(serialized).fingerprint())
                .put(serialized)
                .array();
    }

    @Override
    public Object deserialize(String cacheName, byte[] bytes) throws IOException {
        Read read = read(Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
        if (read.fingerprint() != ByteBuffer.wrap(bytes).getLong()) {
            throw new InvalidClassException("a class has changed since the value was cached");
        }
        return read.value();
    }

    private Read read(byte[] serialized) throws IOException {
        AtomicLong fingerprint = new AtomicLong();
        Object value =
                serializer.deserialize(serialized, (stored, type) -> fingerprint.addAndGet(FINGERPRINTS.get(type)));
        return new Read(value, fingerprint.get());
    }

    private record Read(Object value, long fingerprint) {}
}
