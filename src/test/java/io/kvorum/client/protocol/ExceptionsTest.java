package io.kvorum.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.RejectedException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ExceptionsTest {
    /** Uses a class loader of its own, because other tests have initialized the exceptions of this one. */
    @Test
    void the_first_failure_of_a_program_finds_the_constructors() throws Exception {
        URL[] classes = {Exceptions.class.getProtectionDomain().getCodeSource().getLocation()};
        try (URLClassLoader fresh = new URLClassLoader(classes, ClassLoader.getPlatformClassLoader())) {
            Class<?> failure = fresh.loadClass(Failure.class.getName());
            var constructor = Stream.of(failure.getDeclaredConstructors())
                    .filter(candidate -> candidate.getParameterCount() == 5)
                    .findAny()
                    .orElseThrow();
            Method rejected = fresh.loadClass(Exceptions.class.getName()).getDeclaredMethod("rejected", failure);
            constructor.setAccessible(true);
            rejected.setAccessible(true);

            Object created = rejected.invoke(null, constructor.newInstance("", 400, "The key is empty", null, null));

            assertThat(created).hasToString(RejectedException.class.getName() + ": The key is empty");
        }
    }
}
