package io.kvorum.recipe;

import io.kvorum.runtime.PlainJson;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Java serialization of the classes that an application has named. Without that limit, whoever can write a key could run code in every reader. */
final class JavaSerialization {
    /** Narrower than the JDK's patterns, which can also allow everything. */
    private static final Pattern CLASS_OR_PACKAGE =
            Pattern.compile("\\p{javaJavaIdentifierPart}+(\\.\\p{javaJavaIdentifierPart}+)*(\\.\\*\\*?)?");

    private static final String JDK_DATA = ";java.lang.*;java.math.*;java.time.**;java.util.*";

    /** An element takes at least a byte, but a hash table asks for more slots than it has elements. */
    private static final int MAX_ARRAY_ELEMENTS_PER_BYTE = 8;

    /** The time to hash nested sets doubles with each level. */
    private static final int MAX_DEPTH = 24;

    private final boolean isOn;
    private final ObjectInputFilter allowed;

    JavaSerialization(List<String> allowedClasses) {
        for (String name : allowedClasses) {
            if (!CLASS_OR_PACKAGE.matcher(name).matches()) {
                throw new IllegalArgumentException("allowedClasses contains an invalid name " + PlainJson.text(name)
                        + ". Specify a class (com.shop.Cart), a package (com.shop.*), or a package and its subpackages"
                        + " (com.shop.**)");
            }
        }
        this.isOn = !allowedClasses.isEmpty();
        this.allowed = ObjectInputFilter.Config.createFilter(
                isOn ? String.join(";", allowedClasses) + JDK_DATA + ";!*" : "!*");
    }

    /** The loader of the application's classes. */
    static ClassLoader classLoader() {
        return Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), JavaSerialization.class.getClassLoader());
    }

    boolean isOn() {
        return isOn;
    }

    byte[] serialize(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException | StackOverflowError e) {
            throw new IllegalArgumentException(
                    "Cannot serialize an object of " + value.getClass().getName() + ": " + e, e);
        }
        byte[] serialized = bytes.toByteArray();
        // Check that the value can be read back before storing it.
        Object unused = deserialize(serialized);
        return serialized;
    }

    Object deserialize(byte[] bytes) {
        Filter filter = new Filter((long) bytes.length * MAX_ARRAY_ELEMENTS_PER_BYTE);
        try (ObjectInputStream in = new ApplicationObjects(bytes)) {
            // A stream's filter replaces the JVM-wide one, so merge them to keep its restrictions.
            in.setObjectInputFilter(ObjectInputFilter.merge(filter, in.getObjectInputFilter()));
            return in.readObject();
        } catch (IOException | ClassNotFoundException | StackOverflowError e) {
            throw new IllegalArgumentException(
                    Objects.requireNonNullElse(filter.refusal, "Cannot deserialize a map entry: " + e), e);
        }
    }

    /** Checks one value, and remembers why it refused. The JDK's exception does not say. */
    private final class Filter implements ObjectInputFilter {
        /** The budget for all arrays together, because nested arrays are allocated before any of them is filled. */
        private long elementsLeft;

        private String refusal;

        Filter(long maxElements) {
            this.elementsLeft = maxElements;
        }

        @Override
        public Status checkInput(FilterInfo next) {
            elementsLeft -= Math.max(0, next.arrayLength());
            if (elementsLeft < 0) {
                refusal = "A serialized map entry declares more array elements than it can hold";
            } else if (next.depth() > MAX_DEPTH) {
                refusal = "A serialized map entry may nest at most " + MAX_DEPTH
                        + " objects. Store flatter data, or JSON";
            } else if (refusal == null && allowed.checkInput(next) == Status.REJECTED) {
                refusal =
                        "A map entry needs Java serialization of a class that is not allowed. If it is plain data, add "
                                + next.serialClass().getTypeName().replace("[]", "") + " to allowedClasses";
            }
            return refusal == null ? Status.UNDECIDED : Status.REJECTED;
        }
    }

    private static final class ApplicationObjects extends ObjectInputStream {
        ApplicationObjects(byte[] bytes) throws IOException {
            super(new ByteArrayInputStream(bytes));
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass stored) throws IOException, ClassNotFoundException {
            try {
                return Class.forName(stored.getName(), false, classLoader());
            } catch (ClassNotFoundException primitiveOrMissing) {
                return super.resolveClass(stored);
            }
        }
    }
}
