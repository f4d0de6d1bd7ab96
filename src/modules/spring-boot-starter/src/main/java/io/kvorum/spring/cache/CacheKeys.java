package io.kvorum.spring.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.spring.serialization.SerializableUnpaged;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Turns cache keys into text that is the same on every server. Composite keys are taken apart, because their {@code toString} gives
 * ("a, b", "c") and ("a", "b, c") the same text, which would hand one caller the entry of another.
 *
 * <p>The text must never change, or servers of different releases would miss each other's evictions.
 */
final class CacheKeys {
    /** At three bytes a character, this leaves room for the prefix in a key of 1,024 bytes. */
    private static final int LONGEST_TEXT = 200;

    /** Bounds the walk through the fields of a key, which may be an entity with many relations. */
    private static final int MAX_FIELDS = 200;

    private static final Comparator<CacheKey> ORDER =
            Comparator.comparing(CacheKey::text).thenComparing(CacheKey::types).thenComparing(CacheKey::hashes);
    private static final ClassValue<Boolean> HAS_TO_STRING = overrides("toString");
    private static final ClassValue<Boolean> HAS_HASH_CODE = overrides("hashCode");

    private CacheKeys() {}

    /** Without the escapes, clearing the cache "a" would also clear "a:b". */
    static String prefix(String namespace, String cacheName) {
        return "spring-cache:" + escape(namespace, "%:") + ":" + escape(cacheName, "%:") + ":";
    }

    /** Throws {@link IllegalArgumentException} for a key that has no text. */
    static CacheKey of(Object key) {
        CacheKey whole = describe(key);
        return whole.text().length() <= LONGEST_TEXT ? whole : whole.withText("%sha256-" + sha256(whole.text()));
    }

    private static CacheKey describe(Object key) {
        if (key == null) {
            return new CacheKey("%null", "null", "", "", false);
        } else if (key instanceof SimpleKey) {
            return container("arguments", elements(new DirectFieldAccessor(key).getPropertyValue("params")));
        } else if (key instanceof Set<?> set) {
            return container("set", set.stream().map(CacheKeys::describe).sorted(ORDER));
        } else if (key instanceof Collection<?> collection) {
            return container(
                    key instanceof List ? "list" : className(key),
                    collection.stream().map(CacheKeys::describe));
        } else if (key instanceof Map<?, ?> map) {
            return container("map", map.entrySet().stream().map(CacheKeys::pair).sorted(ORDER));
        } else if (key instanceof Optional<?> optional) {
            return container("optional", optional.stream().map(CacheKeys::describe));
        } else if (key.getClass().isArray()) {
            return container(key instanceof Object[] ? "array" : className(key), elements(key));
        } else if (SerializableUnpaged.replaces(key)) {
            return container("unpaged", Stream.of(describe(SerializableUnpaged.sortOf(key))));
        } else if (key instanceof Record) {
            DirectFieldAccessor fields = new DirectFieldAccessor(key);
            List<CacheKey> parts = Stream.of(key.getClass().getRecordComponents())
                    .map(component -> describe(fields.getPropertyValue(component.getName())))
                    .toList();
            CacheKey joined = join("record", parts, parts.stream().anyMatch(CacheKey::hasContainer));
            return joined.withText(key.getClass().getName() + joined.text());
        }
        String raw = scalar(key);
        String text = raw.isEmpty() ? "%empty" : escape(raw, "%[],");
        return isOfJdk(key.getClass()) || key instanceof Enum || !HAS_HASH_CODE.get(key.getClass())
                ? new CacheKey(text, type(key), "", "", false)
                : new CacheKey(text, type(key), key.hashCode() + ",", fields(key), false);
    }

    private static Stream<CacheKey> elements(Object array) {
        return Arrays.stream(ObjectUtils.toObjectArray(array)).map(CacheKeys::describe);
    }

    private static CacheKey pair(Map.Entry<?, ?> entry) {
        return describe(Arrays.asList(entry.getKey(), entry.getValue()));
    }

    private static CacheKey container(String kind, Stream<CacheKey> parts) {
        return join(kind, parts.toList(), true);
    }

    private static CacheKey join(String kind, List<CacheKey> parts, boolean hasContainer) {
        return new CacheKey(
                bracket(parts.stream().map(CacheKey::text)),
                kind + bracket(parts.stream().map(CacheKey::types)),
                parts.stream().map(CacheKey::hashes).collect(Collectors.joining()),
                parts.stream().map(CacheKey::fields).collect(Collectors.joining()),
                hasContainer);
    }

    /** For the JDK classes whose {@code toString} loses something, the result also has what was lost. */
    private static String type(Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.getDeclaringClass().getName();
        } else if (key instanceof Date && key.getClass() != Date.class) {
            return className(key) + ":" + key.hashCode();
        } else if (key instanceof ByteBuffer buffer) {
            return "bytes:" + sha256(ISO_8859_1.decode(buffer.duplicate()).toString());
        } else if (key instanceof Map.Entry<?, ?> entry) {
            CacheKey pair = pair(entry);
            return "entry:" + pair.types() + pair.text();
        }
        return className(key);
    }

    /** A proxy counts as the class that it extends, because its generated name differs between servers. */
    private static String className(Object key) {
        Class<?> type = ClassUtils.getUserClass(key);
        boolean isProxy = Proxy.isProxyClass(type) || type.getName().contains("$HibernateProxy");
        return (isProxy ? type.getSuperclass() : type).getName();
    }

    /** Reads fields directly, because a getter of an entity could query the database. */
    private static String fields(Object key) {
        List<Object> found = new ArrayList<>(List.of(key));
        List<String> values = new ArrayList<>();
        for (int i = 0; i < Math.min(found.size(), MAX_FIELDS); i++) {
            Object next = found.get(i);
            if (next == null || BeanUtils.isSimpleValueType(next.getClass())) {
                values.add(escape(String.valueOf(next), "%[],"));
            } else {
                members(next).limit(MAX_FIELDS).forEach(found::add);
                values.add("%" + found.size());
            }
        }
        return bracket(values.stream());
    }

    private static Stream<?> members(Object object) {
        if (object.getClass().isArray()) {
            return Arrays.stream(ObjectUtils.toObjectArray(object));
        } else if (!isOfJdk(object.getClass())) {
            List<Object> members = new ArrayList<>();
            ReflectionUtils.doWithFields(
                    object.getClass(),
                    field -> members.add(field.get(object)),
                    field -> JavaCacheSerializer.isStoredData(field) && field.trySetAccessible());
            return members.stream();
        } else if (object instanceof Map<?, ?> map) {
            return Stream.of(map.keySet(), map.values());
        } else if (object instanceof Optional<?> optional) {
            return optional.stream();
        }
        return object instanceof Collection<?> collection ? collection.stream() : Stream.of(object.toString());
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    private static ClassValue<Boolean> overrides(String method) {
        return new ClassValue<>() {
            @Override
            protected Boolean computeValue(Class<?> type) {
                return ClassUtils.getMethod(type, method).getDeclaringClass() != Object.class;
            }
        };
    }

    private static String scalar(Object key) {
        if (key instanceof Enum<?> constant) {
            return constant.name();
        } else if (key.getClass() == Date.class) {
            // Date.toString drops the milliseconds, and depends on the server's time zone.
            return ((Date) key).toInstant().toString();
        } else if (!HAS_TO_STRING.get(key.getClass())) {
            throw new IllegalArgumentException(
                    key.getClass().getName() + " does not override toString(), which cache keys require."
                            + " Override it, make the class a record, or specify the key, as in"
                            + " @Cacheable(key = \"#order.id\")");
        }
        return key.toString();
    }

    private static String bracket(Stream<String> parts) {
        return parts.collect(Collectors.joining(",", "[", "]"));
    }

    /** A lone surrogate is escaped too, because UTF-8 has no form for it. */
    private static String escape(String text, String reserved) {
        StringBuilder escaped = new StringBuilder(text.length());
        text.codePoints().forEach(point -> {
            if (reserved.indexOf(point) >= 0 || Character.isISOControl(point)) {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) point));
            } else if (Character.getType(point) == Character.SURROGATE) {
                escaped.append("%u").append(Integer.toHexString(point));
            } else {
                escaped.appendCodePoint(point);
            }
        });
        return escaped.toString();
    }

    static String sha256(String text) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available in this JVM", e);
        }
    }
}
