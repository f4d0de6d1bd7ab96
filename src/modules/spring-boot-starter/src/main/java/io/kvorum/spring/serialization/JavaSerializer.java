package io.kvorum.spring.serialization;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.springframework.core.ConfigurableObjectInputStream;

/** Java serialization that is restricted to allowed classes. Thread-safe. */
public final class JavaSerializer {
    /** Only the stack limits the depth, because entities that refer to each other nest as deep as they are many. */
    private static final String TOO_DEEP = "the value is nested too deeply";

    /** An element takes at least a byte, but a hash table asks for more slots than it has elements. */
    private static final int MAX_ARRAY_ELEMENTS_PER_BYTE = 8;

    private final String property;
    private final AllowedClasses allowed;
    private final ClassLoader classLoader;

    /**
     * Allows the usual data classes of the JDK and Spring, and those of the application.
     *
     * @param property the property that error messages tell the user to change
     */
    public JavaSerializer(String property, List<String> allowedClasses, ClassLoader classLoader) {
        this.property = property;
        this.allowed = new AllowedClasses(property, allowedClasses);
        this.classLoader = classLoader;
    }

    /** Serializes a value. A failure lists all offending classes, so that they can be fixed at once. */
    public byte[] serialize(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (CheckingStream out = new CheckingStream(bytes, value)) {
            out.writeObject(value);
            List<String> refusals = new ArrayList<>(allowed.refusals(out.classes));
            if (!out.notSerializable.isEmpty()) {
                int count = out.notSerializable.size();
                String names = String.join(", ", out.notSerializable);
                String fault = count == 1
                        ? "the class " + names + " does not implement java.io.Serializable. Make it"
                        : count + " classes do not implement java.io.Serializable (" + names + "). Make them";
                refusals.add(fault + " serializable, and check that " + property + " includes "
                        + (count == 1 ? "it" : "them"));
            }
            if (!refusals.isEmpty()) {
                throw new InvalidClassException(String.join(". Also, ", refusals));
            }
        } catch (StackOverflowError e) {
            throw new InvalidClassException(TOO_DEEP);
        }
        return bytes.toByteArray();
    }

    /** Returns the same bytes as {@link #serialize}, without its checks. */
    public static byte[] snapshot(Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ReplacingStream(bytes, value)) {
            out.writeObject(value);
        } catch (StackOverflowError e) {
            throw new InvalidClassException(TOO_DEEP);
        }
        return bytes.toByteArray();
    }

    /** Returns whether the bytes start with the Java serialization header. */
    public static boolean recognizes(byte[] bytes) {
        return bytes.length >= Short.BYTES && ByteBuffer.wrap(bytes).getShort() == ObjectOutputStream.STREAM_MAGIC;
    }

    /** Deserializes a value, without running code of any class that is not allowed. */
    public Object deserialize(byte[] bytes) throws IOException {
        return deserialize(bytes, (stored, local) -> {});
    }

    /** Deserializes a value, passing the stored and the local form of each class to a check that may throw. */
    public Object deserialize(byte[] bytes, BiConsumer<ObjectStreamClass, Class<?>> resolved) throws IOException {
        Set<String> refusals = new LinkedHashSet<>();
        AtomicLong elements = new AtomicLong();
        ObjectInputFilter filter = next -> check(next, bytes.length, elements, refusals);
        try (ObjectInputStream in = new ConfigurableObjectInputStream(new ByteArrayInputStream(bytes), classLoader) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass stored) throws IOException, ClassNotFoundException {
                Class<?> local = super.resolveClass(stored);
                if (allowed.allows(local)) {
                    resolved.accept(stored, local);
                }
                return local;
            }
        }) {
            // Setting a filter replaces that of the whole JVM, whose refusals must stay.
            in.setObjectInputFilter(ObjectInputFilter.merge(filter, in.getObjectInputFilter()));
            return in.readObject();
        } catch (IOException | ClassNotFoundException | RuntimeException e) {
            InvalidClassException failure =
                    new InvalidClassException(refusals.isEmpty() ? e.toString() : String.join("; ", refusals));
            failure.initCause(e);
            throw failure;
        } catch (StackOverflowError e) {
            throw new InvalidClassException(TOO_DEEP);
        }
    }

    /** The limit on elements covers all arrays together, because nested arrays are allocated before any of them is filled. */
    private ObjectInputFilter.Status check(
            ObjectInputFilter.FilterInfo next, int length, AtomicLong elements, Set<String> refusals) {
        if (next.arrayLength() > 0
                && elements.addAndGet(next.arrayLength()) > (long) length * MAX_ARRAY_ELEMENTS_PER_BYTE) {
            refusals.add("the value declares an array of " + next.arrayLength() + " elements, but is only " + length
                    + " bytes long");
        } else if (next.serialClass() != null && !allowed.allows(next.serialClass())) {
            refusals.addAll(allowed.refusals(List.of(next.serialClass())));
        }
        return refusals.isEmpty() ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
    }

    /**
     * Replaces objects that could not be stored otherwise.
     *
     * <p>After a failed login, Spring Security keeps the exception in the session. Its cause may come from any library and hold any object,
     * so only the description of the cause is kept.
     */
    private static class ReplacingStream extends ObjectOutputStream {
        private final Throwable cause;

        ReplacingStream(OutputStream out, Object attribute) throws IOException {
            super(out);
            this.cause = attribute instanceof Throwable failure ? failure.getCause() : null;
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            if (object != null && SerializableUnpaged.replaces(object)) {
                return new SerializableUnpaged(object);
            }
            if (cause == null || !cause.equals(object)) {
                return object;
            }
            Exception description = new Exception(cause.toString());
            // The stack of the caller would make the same attribute give other bytes each time.
            description.setStackTrace(new StackTraceElement[0]);
            return description;
        }
    }

    /** Notes the classes that it writes, and goes on past an object that is not serializable. */
    private static final class CheckingStream extends ReplacingStream {
        final List<Class<?>> classes = new ArrayList<>();
        final Set<String> notSerializable = new TreeSet<>();

        CheckingStream(OutputStream out, Object attribute) throws IOException {
            super(out, attribute);
        }

        @Override
        protected void annotateClass(Class<?> type) {
            classes.add(type);
        }

        @Override
        protected void annotateProxyClass(Class<?> type) {
            classes.add(type);
            classes.addAll(List.of(type.getInterfaces()));
        }

        @Override
        protected Object replaceObject(Object object) {
            if (object == null || object instanceof Serializable || SerializableUnpaged.replaces(object)) {
                return super.replaceObject(object);
            }
            notSerializable.add(object.getClass().getName());
            return null;
        }
    }
}
