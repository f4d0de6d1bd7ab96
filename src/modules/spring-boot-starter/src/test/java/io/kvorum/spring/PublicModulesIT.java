package io.kvorum.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.kvorum.api.CallListener;
import io.kvorum.api.JsonCodec;
import io.kvorum.api.LeaderListener;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Applications that were built with the released client, embedded node and starter work with today's. Only this module has all three
 * jars on its class path. The lists follow the rules of the server's {@code ApiBaseline}, which this module cannot see.
 */
class PublicModulesIT {
    private static final Path LISTS = Path.of("../../test/resources/public");
    private static final Path METADATA = Path.of("target/classes/META-INF/spring-configuration-metadata.json");

    @ParameterizedTest
    @ValueSource(strings = {"client", "embedded", "spring-boot-starter"})
    void every_class_and_member_of_the_release_is_there(String module) throws IOException {
        Path sources = Path.of("..", module, "src/main/java");
        try (Stream<Path> files = Files.walk(sources)) {
            mustBeAmong(
                    files.map(file -> sources.relativize(file).toString().replace(File.separatorChar, '.'))
                            .filter(name -> name.endsWith(".java") && !name.endsWith("-info.java"))
                            .flatMap(name -> lines(ClassUtils.resolveClassName(name.replace(".java", ""), null)))
                            .toList(),
                    "classes-" + module);
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {CallListener.class, LeaderListener.class, JsonCodec.class, KvorumBuilderCustomizer.class})
    void an_interface_that_applications_implement_gains_only_methods_that_have_a_body(Class<?> type)
            throws IOException {
        List<String> required = Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .map(method -> line(type, method.toGenericString()))
                .toList();
        assertThat(required).isSubsetOf(released("abstract-methods", required));
    }

    @Test
    void every_property_of_the_release_is_there_with_its_type_and_default() throws IOException {
        List<String> offered = new ArrayList<>();
        for (JsonNode property : new ObjectMapper().readTree(METADATA.toFile()).get("properties")) {
            String name = property.get("name").asText();
            offered.add(name + ": " + property.path("type").asText());
            if (property.has("defaultValue")) {
                offered.add(name + " = " + property.get("defaultValue"));
            }
        }
        mustBeAmong(offered, "spring-properties");
    }

    private static Stream<String> lines(Class<?> type) {
        if (!Modifier.isPublic(type.getModifiers())) {
            return Stream.empty();
        }
        Stream<String> supertypes = Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .map(supertype -> type.getName() + " is a " + supertype.getTypeName());
        Stream<String> methods = Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass().getName().startsWith("io.kvorum."))
                .filter(method -> !method.isSynthetic() && !ReflectionUtils.isObjectMethod(method))
                .map(Method::toGenericString);
        // Spring constructs the records of properties, which gain a component with each new property.
        Stream<String> constructors =
                type.isRecord() && type.getNestHost().getSimpleName().endsWith("Properties")
                        ? Stream.empty()
                        : Stream.of(type.getConstructors()).map(Constructor::toGenericString);
        Stream<String> members = Stream.of(
                        methods, constructors, Stream.of(type.getFields()).map(Field::toGenericString))
                .flatMap(signatures -> signatures.map(signature -> line(type, signature)));
        return Stream.of(
                        Stream.of(type.getName() + (type.isInterface() ? " is an interface" : " is a class")),
                        supertypes,
                        members,
                        Stream.of(type.getDeclaredClasses()).flatMap(PublicModulesIT::lines))
                .flatMap(lines -> lines);
    }

    /** Leaves out the modifiers that make no difference to a caller. */
    private static String line(Class<?> type, String signature) {
        return type.getName() + " has "
                + signature
                        .replaceAll("\\b(public|abstract|default|final|synchronized) ", "")
                        .replace(type.getName() + ".", "");
    }

    private static void mustBeAmong(List<String> offered, String list) throws IOException {
        assertThat(released(list, offered))
                .isNotEmpty()
                .filteredOn(line -> !offered.contains(line))
                .as("In %s.txt, but not offered any more: programs of users rely on it", list)
                .isEmpty();
    }

    /** With {@code -Dkvorum.public.write=true}, which is for the source of a release, the list first gains what is offered. */
    private static List<String> released(String list, List<String> offered) throws IOException {
        Path file = LISTS.resolve(list + ".txt");
        if (Boolean.getBoolean("kvorum.public.write")) {
            Set<String> lines = new TreeSet<>(offered);
            if (Files.exists(file)) {
                lines.addAll(Files.readAllLines(file));
            }
            Files.write(file, lines);
        }
        return Files.readAllLines(file);
    }
}
