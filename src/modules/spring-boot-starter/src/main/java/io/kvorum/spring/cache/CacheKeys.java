package io.kvorum.spring.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvorum.spring.serialization.SerializableUnpaged;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/**
 * Turns cache keys into text that is the same on every server. Composite keys are taken apart, because their {@code toString} gives
 * ("a, b", "c") and ("a", "b, c") the same text, which would hand one caller the entry of another.
 *
 * <p>The text must never change, or servers of different releases would miss each other's evictions.
 */
final class CacheKeys {
    /** At three bytes a character, this leaves room for the prefix in a key of 1,024 bytes. */
    private static final int LONGEST_TEXT = 200;

    private static final Comparator<CacheKey> ORDER =
            Comparator.comparing(CacheKey::text).thenComparing(CacheKey::types).thenComparing(CacheKey::fields);
    private static final ClassValue<Boolean> HAS_TO_STRING = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return ClassUtils.getMethod(type, "toString").getDeclaringClass() != Object.class;
        }
    };

    private final Function<Object, String> fieldsOf;

    private CacheKeys(Function<Object, String> fieldsOf) {
        this.fieldsOf = fieldsOf;
    }

    /** Without the escapes, clearing the cache "a" would also clear "a:b". */
    static String prefix(String namespace, String cacheName) {
        return "spring-cache:" + escape(namespace, "%:") + ":" + escape(cacheName, "%:") + ":";
    }

    /** Throws {@link IllegalArgumentException} for a key that has no text, or whose fields cannot be read. */
    static CacheKey of(Object key) {
        return new CacheKeys(KeyFields::of).whole(key);
    }

    /** Enough for an eviction, which must also reach the entries of equal keys whose fields can be read. */
    static CacheKey withoutFields(Object key) {
        return new CacheKeys(part -> "").whole(key);
    }

    private CacheKey whole(Object key) {
        CacheKey whole = describe(key);
        return whole.text().length() <= LONGEST_TEXT ? whole : whole.withText("%sha256-" + sha256(whole.text()));
    }

    private CacheKey describe(Object key) {
        if (key == null) {
            return new CacheKey("%null", "null", "");
        } else if (key instanceof SimpleKey) {
            return container(key, "arguments", elements(new DirectFieldAccessor(key).getPropertyValue("params")));
        } else if (key instanceof Set<?> set) {
            return container(key, "set", set.stream().map(this::describe).sorted(ORDER));
        } else if (key instanceof Collection<?> collection) {
            return container(
                    key,
                    key instanceof List ? "list" : className(key),
                    collection.stream().map(this::describe));
        } else if (key instanceof Map<?, ?> map) {
            return container(key, "map", map.entrySet().stream().map(this::pair).sorted(ORDER));
        } else if (key instanceof Optional<?> optional) {
            return container(key, "optional", optional.stream().map(this::describe));
        } else if (key.getClass().isArray()) {
            return container(key, key instanceof Object[] ? "array" : className(key), elements(key));
        } else if (SerializableUnpaged.replaces(key)) {
            return join("unpaged", List.of(describe(SerializableUnpaged.sortOf(key))));
        } else if (key instanceof Record) {
            DirectFieldAccessor fields = new DirectFieldAccessor(key);
            List<CacheKey> parts = Stream.of(key.getClass().getRecordComponents())
                    .map(component -> describe(fields.getPropertyValue(component.getName())))
                    .toList();
            CacheKey joined = join("record", parts);
            return joined.withText(key.getClass().getName() + joined.text());
        }
        return new CacheKey(text(key), type(key), fieldsOf.apply(key));
    }

    /** The class and text of a value that is not taken apart. It contains no bracket or comma. */
    static String typedText(Object value) {
        return (value instanceof Enum<?> constant ? constant.getDeclaringClass().getName() : className(value)) + ":"
                + text(value);
    }

    private static String text(Object key) {
        String raw = scalar(key);
        return raw.isEmpty() ? "%empty" : escape(raw, "%[],");
    }

    private Stream<CacheKey> elements(Object array) {
        return Arrays.stream(ObjectUtils.toObjectArray(array)).map(this::describe);
    }

    private CacheKey pair(Map.Entry<?, ?> entry) {
        return describe(Arrays.asList(entry.getKey(), entry.getValue()));
    }

    private CacheKey container(Object key, String kind, Stream<CacheKey> parts) {
        CacheKey joined = join(kind, parts.toList());
        return comparesOnlyElements(key.getClass())
                ? joined
                : new CacheKey(joined.text(), joined.types(), joined.fields() + fieldsOf.apply(key));
    }

    /** An application's own collection may also compare a field, such as its owner. */
    private static boolean comparesOnlyElements(Class<?> type) {
        if (KeyFields.isOfJdk(type) || type.isArray() || type == SimpleKey.class) {
            return true;
        }
        Class<?> comparing = ClassUtils.getMethod(type, "equals", Object.class).getDeclaringClass();
        return comparing != Object.class && KeyFields.isOfJdk(comparing);
    }

    private static CacheKey join(String kind, List<CacheKey> parts) {
        return new CacheKey(
                bracket(parts.stream().map(CacheKey::text)),
                kind + bracket(parts.stream().map(CacheKey::types)),
                parts.stream().map(CacheKey::fields).collect(Collectors.joining()));
    }

    /** For the JDK classes whose {@code toString} loses something, the result also has what was lost. */
    private String type(Object key) {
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
    static String className(Object key) {
        Class<?> type = ClassUtils.getUserClass(key);
        boolean isProxy = Proxy.isProxyClass(type) || type.getName().contains("$HibernateProxy");
        return (isProxy ? type.getSuperclass() : type).getName();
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
