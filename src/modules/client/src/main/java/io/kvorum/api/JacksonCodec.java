package io.kvorum.api;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Stream;

/** A codec for the application's Jackson 2 or 3. It uses reflection, because the Jackson in this jar is relocated to other packages. */
final class JacksonCodec implements JsonCodec {
    // Joined at run time: relocation rewrites a constant that looks like the name of a package.
    private static final String JACKSON_2 = String.join(".", "com", "fasterxml", "jackson", "databind");
    private static final String JACKSON_3 = String.join(".", "tools", "jackson", "databind");
    private static final String MAPPER = ".ObjectMapper";

    // With the defaults of these features, a ZonedDateTime or OffsetDateTime is read back in UTC.
    private static final String WRITE_ZONE = "WRITE_DATES_WITH_ZONE_ID";
    private static final String READ_AS_UTC = "ADJUST_DATES_TO_CONTEXT_TIME_ZONE";

    private final Object mapper;
    private final Method write;
    private final Method constructType;
    private final Method read;

    private JacksonCodec(Object mapper, Class<?> mapperClass) throws NoSuchMethodException {
        this.mapper = mapper;
        this.write = mapperClass.getMethod("writeValueAsString", Object.class);
        this.constructType = mapperClass.getMethod("constructType", Type.class);
        this.read = mapperClass.getMethod("readValue", String.class, constructType.getReturnType());
    }

    static JsonCodec of(Object mapper) {
        for (Class<?> type = mapper.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals(JACKSON_2 + MAPPER) || type.getName().equals(JACKSON_3 + MAPPER)) {
                try {
                    return new JacksonCodec(mapper, type);
                } catch (NoSuchMethodException e) {
                    throw new IllegalArgumentException(
                            "This version of Jackson is not supported: it lacks the method " + e.getMessage(), e);
                }
            }
        }
        throw new IllegalArgumentException("Expected a Jackson 2 or 3 ObjectMapper, got "
                + mapper.getClass().getName() + "; to use another mapper, implement JsonCodec");
    }

    /** Loads Jackson on first use, so that a program that stores only text neither needs it nor waits for it. */
    static JsonCodec whenNeeded() {
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        return new JsonCodec() {
            private volatile JsonCodec found;

            @Override
            public String toJson(Object value) throws IOException {
                return codec().toJson(value);
            }

            @Override
            public Object fromJson(String json, Type type) throws IOException {
                return codec().fromJson(json, type);
            }

            private JsonCodec codec() {
                if (found == null) {
                    found = find(application, JacksonCodec.class.getClassLoader());
                }
                return found;
            }
        };
    }

    static JsonCodec find(ClassLoader... loaders) {
        try {
            Optional<Class<?>> three = load(JACKSON_3 + ".json.JsonMapper", loaders);
            if (three.isPresent()) {
                return of(newJackson3(three.get()));
            }
            ClassLoader application = Stream.of(loaders)
                    .filter(loader -> load(JACKSON_2 + MAPPER, loader).isPresent())
                    .findFirst()
                    .orElseThrow(NoJsonMapperException::new);
            return of(newJackson2(application));
        } catch (ReflectiveOperationException e) {
            throw new NoJsonMapperException(e);
        }
    }

    private static Optional<Class<?>> load(String name, ClassLoader... loaders) {
        return Stream.of(loaders)
                .filter(Objects::nonNull)
                .<Class<?>>map(loader -> {
                    try {
                        return Class.forName(name, false, loader);
                    } catch (ClassNotFoundException absent) {
                        return null;
                    }
                })
                .filter(Objects::nonNull)
                .findFirst();
    }

    private static Object newJackson3(Class<?> mapperClass) throws ReflectiveOperationException {
        Object builder = mapperClass.getMethod("builder").invoke(null);
        Object jdkTypes =
                JdkTypesModule.create(mapperClass.getClassLoader(), JACKSON_3, ".deser.std.StdConvertingDeserializer");
        builder.getClass().getMethod("addModules", Iterable.class).invoke(builder, List.of(jdkTypes));
        builder.getClass().getMethod("findAndAddModules").invoke(builder);
        Class<?> features = classBeside(builder, JACKSON_3 + ".cfg.DateTimeFeature");
        Method configure = builder.getClass()
                .getMethod("configure", classBeside(builder, JACKSON_3 + ".cfg.DatatypeFeature"), boolean.class);
        configure.invoke(builder, features.getField(WRITE_ZONE).get(null), true);
        configure.invoke(builder, features.getField(READ_AS_UTC).get(null), false);
        return builder.getClass().getMethod("build").invoke(builder);
    }

    /** Creates a mapper with two of Jackson 3's defaults: ISO dates, and skipping unknown fields that a newer application version wrote. */
    private static Object newJackson2(ClassLoader application) throws ReflectiveOperationException {
        Class<?> mapperClass = Class.forName(JACKSON_2 + MAPPER, true, application);
        Object mapper = mapperClass.getConstructor().newInstance();
        Object jdkTypes = JdkTypesModule.create(application, JACKSON_2, ".deser.std.StdDelegatingDeserializer");
        mapperClass.getMethod("registerModules", Iterable.class).invoke(mapper, List.of(jdkTypes));
        // This thread may belong to any executor, so its class loader may not see the modules.
        Object modules = mapperClass.getMethod("findModules", ClassLoader.class).invoke(null, application);
        mapperClass.getMethod("registerModules", Iterable.class).invoke(mapper, modules);
        configure(mapper, ".SerializationFeature", "WRITE_DATES_AS_TIMESTAMPS", false);
        configure(mapper, ".DeserializationFeature", "FAIL_ON_UNKNOWN_PROPERTIES", false);
        configure(mapper, ".SerializationFeature", WRITE_ZONE, true);
        configure(mapper, ".DeserializationFeature", READ_AS_UTC, false);
        readSqlDatesLocally(mapper);
        return mapper;
    }

    private static void configure(Object mapper, String featureClass, String feature, boolean on)
            throws ReflectiveOperationException {
        Class<?> features = classBeside(mapper, JACKSON_2 + featureClass);
        mapper.getClass()
                .getMethod("configure", features, boolean.class)
                .invoke(mapper, features.getField(feature).get(null), on);
    }

    /** Jackson 2 writes an SQL date in the local zone but reads it in UTC, which in the Americas yields the previous day. */
    private static void readSqlDatesLocally(Object mapper) throws ReflectiveOperationException {
        Optional<Class<?>> sqlDate = load("java.sql.Date", ClassLoader.getPlatformClassLoader());
        if (sqlDate.isPresent()) {
            Class<?> formats = classBeside(mapper, JACKSON_2.replace("databind", "annotation.JsonFormat$Value"));
            Object day = formats.getMethod("forPattern", String.class).invoke(null, "yyyy-MM-dd");
            day = formats.getMethod("withLocale", Locale.class).invoke(day, Locale.ROOT);
            day = formats.getMethod("withTimeZone", TimeZone.class).invoke(day, TimeZone.getDefault());
            Object override =
                    mapper.getClass().getMethod("configOverride", Class.class).invoke(mapper, sqlDate.get());
            override.getClass().getMethod("setFormat", formats).invoke(override, day);
        }
    }

    private static Class<?> classBeside(Object ofJackson, String name) throws ClassNotFoundException {
        return Class.forName(name, true, ofJackson.getClass().getClassLoader());
    }

    @Override
    public String toJson(Object value) throws IOException {
        return (String) call(write, value);
    }

    @Override
    public Object fromJson(String json, Type type) throws IOException {
        return call(read, json, call(constructType, type));
    }

    private Object call(Method method, Object... arguments) throws IOException {
        try {
            return method.invoke(mapper, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof IOException own
                    ? own
                    : new IOException(e.getCause().getMessage(), e.getCause());
        } catch (IllegalAccessException e) {
            throw new NoJsonMapperException(e);
        }
    }
}
