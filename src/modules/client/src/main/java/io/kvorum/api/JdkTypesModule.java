package io.kvorum.api;

import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A module for the application's Jackson, which by itself makes relative files absolute and drops the bits of a {@link BitSet}. */
final class JdkTypesModule {
    private final ClassLoader loader;
    private final String databind;
    private final Object module;

    private JdkTypesModule(ClassLoader loader, String databind) throws ReflectiveOperationException {
        this.loader = loader;
        this.databind = databind;
        this.module =
                jackson(".module.SimpleModule").getConstructor(String.class).newInstance("kvorum");
    }

    /** The name of the deserializer that takes a converter differs between Jackson 2 and 3. */
    static Object create(ClassLoader loader, String databind, String deserializer) throws ReflectiveOperationException {
        JdkTypesModule types = new JdkTypesModule(loader, databind);
        types.write(File.class, String.class, File::getPath);
        types.write(
                Path.class,
                String.class,
                path -> path.isAbsolute() ? path.toUri().toString() : relative(path));
        types.write(BitSet.class, long[].class, BitSet::toLongArray);
        types.add(
                "addDeserializer",
                BitSet.class,
                deserializer,
                types.converter(Object.class, BitSet.class, JdkTypesModule::bits));
        return types.module;
    }

    /** Jackson reads a path with a colon as a URI. */
    private static String relative(Path path) {
        return path.toString().contains(":") ? path.toUri().toString() : path.toString();
    }

    /** Jackson's own form, which stored values may have, is an object without the bits. */
    private static BitSet bits(Object json) {
        if (json instanceof List<?> words && words.stream().allMatch(Number.class::isInstance)) {
            return BitSet.valueOf(words.stream()
                    .mapToLong(word -> ((Number) word).longValue())
                    .toArray());
        } else if (json instanceof Map) {
            return new BitSet();
        }
        throw new IllegalArgumentException("A BitSet must be stored as an array of numbers");
    }

    private <T, J> void write(Class<T> type, Class<J> json, Function<T, J> convert)
            throws ReflectiveOperationException {
        add("addSerializer", type, ".ser.std.StdDelegatingSerializer", converter(type, json, convert));
    }

    private void add(String adder, Class<?> type, String handler, Object converter)
            throws ReflectiveOperationException {
        Method add = Arrays.stream(module.getClass().getMethods())
                .filter(method -> method.getName().equals(adder) && method.getParameterCount() == 2)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(adder));
        add.invoke(
                module,
                type,
                jackson(handler).getConstructor(jackson(".util.Converter")).newInstance(converter));
    }

    private <I, O> Object converter(Class<I> from, Class<O> to, Function<I, O> convert)
            throws ReflectiveOperationException {
        Method constructType = jackson(".type.TypeFactory").getMethod("constructType", Type.class);
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            // Jackson 3 passes a context before the value.
            case "convert" -> convert.apply(from.cast(arguments[arguments.length - 1]));
            case "getInputType" -> constructType.invoke(arguments[0], from);
            case "getOutputType" -> constructType.invoke(arguments[0], to);
            default -> method.invoke(convert, arguments);
        };
        return Proxy.newProxyInstance(loader, new Class<?>[] {jackson(".util.Converter")}, handler);
    }

    private Class<?> jackson(String name) throws ClassNotFoundException {
        return Class.forName(databind + name, true, loader);
    }
}
