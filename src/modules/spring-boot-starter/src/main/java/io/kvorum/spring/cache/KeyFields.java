package io.kvorum.spring.cache;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A digest of everything that the {@code equals} of a cache key could compare. Another server cannot call that method, and both
 * {@code toString} and {@code hashCode} may omit fields. So the digest covers all of them: equal keys that differ in a field miss each
 * other's entries, which is the safe way to be wrong.
 *
 * <p>Fields are read directly, because a getter of an entity could query the database.
 */
final class KeyFields {
    /** A key may be an entity with many relations. */
    private static final int MAX_OBJECTS = 10_000;

    private static final int MAX_DEPTH = 64;

    /** The JDK's classes of these types print all that they compare. */
    private static final List<Class<?>> PRINT_ALL = List.of(
            CharSequence.class,
            Number.class,
            Boolean.class,
            Character.class,
            UUID.class,
            TemporalAccessor.class,
            TemporalAmount.class,
            ZoneId.class,
            Locale.class,
            Currency.class,
            Charset.class,
            URI.class,
            URL.class,
            InetAddress.class,
            File.class,
            Class.class,
            Member.class);

    private static final String THIS_JVM = UUID.randomUUID().toString();

    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            ReflectionUtils.doWithFields(type, fields::add, KeyFields::isState);
            List<Field> readable = fields.stream()
                    .filter(field -> !isOfJdk(field.getDeclaringClass()) && field.trySetAccessible())
                    .sorted(Comparator.comparing(Field::getName))
                    .toList();
            return new Shape(readable, isOfJdk(type) || readable.size() < fields.size());
        }
    };

    /** @param hasHiddenState whether a part of the state belongs to the JDK or to a closed module */
    private record Shape(List<Field> readable, boolean hasHiddenState) {}

    /** The objects that lead to the current one. */
    private final List<Object> path = new ArrayList<>();

    private int objects;

    private KeyFields() {}

    /**
     * Empty if the text and class of the key already identify it.
     *
     * @throws IllegalArgumentException if the key is too large, or cannot be read
     */
    static String of(Object key) {
        try {
            return printsAll(key) ? "" : new KeyFields().digest(key);
        } catch (RuntimeException e) {
            // Also if another thread changes a collection that the key refers to.
            throw new IllegalArgumentException(
                    "Cannot compare cache keys of " + key.getClass().getName() + " (" + e
                            + "). Specify the key, as in @Cacheable(key = \"#order.id\")",
                    e);
        }
    }

    static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    private static boolean printsAll(Object value) {
        return value instanceof Enum
                || value.getClass() == Date.class
                || (value instanceof Path file && file.getFileSystem() == FileSystems.getDefault())
                || (isOfJdk(value.getClass()) && PRINT_ALL.stream().anyMatch(type -> type.isInstance(value)));
    }

    /** Transient fields count, except Hibernate's, which lead to its whole session. */
    private static boolean isState(Field field) {
        boolean isOfHibernate = field.getName().startsWith("$$_hibernate")
                || field.getDeclaringClass().getName().startsWith("org.hibernate.");
        return !Modifier.isStatic(field.getModifiers())
                && !(isOfHibernate && Modifier.isTransient(field.getModifiers()));
    }

    private String digest(Object value) {
        if (value == null) {
            return "null";
        }
        if (printsAll(value)) {
            return CacheKeys.typedText(value);
        }
        for (int i = 0; i < path.size(); i++) {
            if (path.get(i) == value) {
                return "cycle:" + i;
            }
        }
        if (++objects > MAX_OBJECTS || path.size() == MAX_DEPTH) {
            throw new IllegalArgumentException("the key refers to too many objects");
        }
        path.add(value);
        Shape shape = SHAPES.get(value.getClass());
        String fields = inOrder(shape.readable().stream().map(field -> ReflectionUtils.getField(field, value)));
        String hidden = shape.hasHiddenState() || value.getClass().isArray() ? hiddenState(value) : "";
        path.remove(path.size() - 1);
        return CacheKeys.sha256(kind(value) + fields + hidden);
    }

    /** An ArrayList equals a LinkedList, and the name of a proxy differs between servers. */
    private static String kind(Object value) {
        return Stream.of(List.class, Set.class, Map.class)
                .filter(type -> type.isInstance(value) && isOfJdk(value.getClass()))
                .map(Class::getName)
                .findFirst()
                .orElseGet(() -> CacheKeys.className(value));
    }

    private String hiddenState(Object value) {
        if (value instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } else if (value.getClass().isArray()) {
            return inOrder(Arrays.stream(ObjectUtils.toObjectArray(value)));
        } else if (value instanceof Map<?, ?> map) {
            return inAnyOrder(map.entrySet().stream().map(entry -> Arrays.asList(entry.getKey(), entry.getValue())));
        } else if (value instanceof Collection<?> collection) {
            return value instanceof Set ? inAnyOrder(collection.stream()) : inOrder(collection.stream());
        } else if (value instanceof Map.Entry<?, ?> entry) {
            return inOrder(Stream.of(entry.getKey(), entry.getValue()));
        } else if (value instanceof Optional<?> optional) {
            return inOrder(optional.stream());
        } else if (value instanceof AtomicReference<?> reference) {
            return digest(reference.get());
        } else if (value instanceof ByteBuffer buffer) {
            return StandardCharsets.ISO_8859_1.decode(buffer.duplicate()).toString();
        }
        return serialized(value).orElseGet(() -> identity(value));
    }

    private static Optional<String> serialized(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException notSerializable) {
            return Optional.empty();
        }
        return Optional.of(bytes.toString(StandardCharsets.ISO_8859_1));
    }

    /** For an object that equals only itself, such as a lock or a formatter. */
    private static String identity(Object value) {
        if (ClassUtils.getMethod(value.getClass(), "equals", Object.class).getDeclaringClass() != Object.class) {
            throw new IllegalArgumentException(
                    "the fields of " + value.getClass().getName() + " cannot be read");
        }
        return THIS_JVM + System.identityHashCode(value);
    }

    private String inOrder(Stream<?> values) {
        return values.map(this::digest).collect(Collectors.joining(",", "[", "]"));
    }

    private String inAnyOrder(Stream<?> values) {
        return values.map(this::digest).sorted().collect(Collectors.joining(",", "[", "]"));
    }
}
