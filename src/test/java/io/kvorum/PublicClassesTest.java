package io.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.kvorum.config.ConfigException;
import io.kvorum.config.ConfigLoader;
import io.kvorum.testing.ApiBaseline;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An application that was compiled with the released build works with today's. */
class PublicClassesTest {
    private static final String LIST = "classes";

    /** The packages whose public classes are all for applications. */
    private static final String[] PACKAGES = {
        "io.kvorum.client", "io.kvorum.recipe", "io.kvorum.embed", "io.kvorum.failure"
    };

    /** These classes are public only so that the client's other packages can use them. */
    private static final Pattern IN_CLIENT_SUBPACKAGE = Pattern.compile(".*/io/kvorum/client/\\w+/[^/]+\\.class");

    /** The manual shows none of these, although public classes name them or stand beside them. They may change freely. */
    private static final Pattern UNDOCUMENTED = Pattern.compile(
            "io\\.kvorum\\.((json|ring|runtime)\\..*|client\\.(InsertQueue|QueuedInsert|UrgentCalls)|failure\\.(Invariant|SocketErrors))");

    /** Records that gain a component with every new setting: applications read them, and {@link ConfigLoader} makes them. */
    private static final Set<String> ONLY_READ = Set.of("io.kvorum.config", "io.kvorum.cluster");

    private static final Set<String> OF_EVERY_OBJECT = Set.of("equals", "hashCode", "toString");

    /** All classes that applications may use: those of {@link #PACKAGES}, the loader, and whatever these show. */
    private static Set<Class<?>> classes() {
        Deque<Class<?>> found = new ArrayDeque<>(List.of(ConfigLoader.class, ConfigException.class));
        new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.matches(IN_CLIENT_SUBPACKAGE))
                .importPackages(PACKAGES)
                .forEach(type -> found.add(type.reflect()));
        Set<Class<?>> classes = new LinkedHashSet<>();
        while (!found.isEmpty()) {
            Class<?> type = found.remove();
            boolean isDocumented = type.getName().startsWith("io.kvorum.")
                    && !UNDOCUMENTED.matcher(type.getName()).matches();
            if (isDocumented && isOffered(type) && classes.add(type)) {
                members(type).flatMap(PublicClassesTest::shown).forEach(shown -> addClasses(shown, found));
                supertypes(type).forEach(supertype -> addClasses(supertype, found));
            }
        }
        return classes;
    }

    private static boolean isOffered(Class<?> type) {
        for (Class<?> part = type; part != null; part = part.getDeclaringClass()) {
            if (!isOffered(part.getModifiers())) {
                return false;
            }
        }
        return true;
    }

    private static boolean isOffered(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    /** What can be called or read from outside, inherited methods too. */
    private static Stream<Member> members(Class<?> type) {
        Stream<Method> inherited = Arrays.stream(type.getMethods())
                .filter(method -> method.getDeclaringClass().getName().startsWith("io.kvorum."));
        Stream<Constructor<?>> constructors = ONLY_READ.contains(type.getPackageName())
                ? Stream.empty()
                : Arrays.stream(type.getDeclaredConstructors());
        return Stream.of(
                        inherited,
                        Arrays.stream(type.getDeclaredMethods()),
                        constructors,
                        Arrays.stream(type.getDeclaredFields()))
                .flatMap(members -> members)
                .map(Member.class::cast)
                .filter(member -> isOffered(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> !OF_EVERY_OBJECT.contains(member.getName()));
    }

    private static Stream<Type> supertypes(Class<?> type) {
        return Stream.concat(
                Stream.ofNullable(type.getGenericSuperclass()), Arrays.stream(type.getGenericInterfaces()));
    }

    private static Stream<Type> shown(Member member) {
        if (member instanceof Field field) {
            return Stream.of(field.getGenericType());
        }
        Executable executable = (Executable) member;
        Stream<Type> result =
                executable instanceof Method method ? Stream.of(method.getGenericReturnType()) : Stream.empty();
        return Stream.of(
                        result,
                        Arrays.stream(executable.getGenericParameterTypes()),
                        Arrays.stream(executable.getGenericExceptionTypes()))
                .flatMap(types -> types);
    }

    private static void addClasses(Type type, Deque<Class<?>> found) {
        if (type instanceof Class<?> plain) {
            found.add(plain.isArray() ? plain.getComponentType() : plain);
        } else if (type instanceof ParameterizedType generic) {
            addClasses(generic.getRawType(), found);
            List.of(generic.getActualTypeArguments()).forEach(argument -> addClasses(argument, found));
        } else if (type instanceof GenericArrayType array) {
            addClasses(array.getGenericComponentType(), found);
        } else if (type instanceof WildcardType wildcard) {
            List.of(wildcard.getUpperBounds()).forEach(bound -> addClasses(bound, found));
        } else {
            List.of(((TypeVariable<?>) type).getBounds()).forEach(bound -> addClasses(bound, found));
        }
    }

    private static List<String> lines(Class<?> type) {
        List<String> lines = new ArrayList<>();
        lines.add(type.getName() + " is " + kind(type));
        supertypes(type).forEach(supertype -> lines.add(type.getName() + " is a " + supertype.getTypeName()));
        members(type).forEach(member -> lines.add(line(type, member)));
        return lines;
    }

    private static String kind(Class<?> type) {
        if (type.isEnum()) {
            return "an enum";
        }
        if (type.isRecord()) {
            return "a record";
        }
        return type.isInterface() ? "an interface" : "a class";
    }

    private static String line(Class<?> type, Member member) {
        String use = Modifier.isStatic(member.getModifiers()) ? "static " : "";
        if (member instanceof Field field) {
            return type.getName() + " has " + use + field.getGenericType().getTypeName() + " " + field.getName()
                    + constant(field);
        }
        Executable executable = (Executable) member;
        String head = executable instanceof Method method
                ? use + method.getGenericReturnType().getTypeName() + " " + method.getName()
                : "new";
        String thrown = executable.getExceptionTypes().length == 0
                ? ""
                : " throws " + names(executable.getGenericExceptionTypes());
        return type.getName() + " has " + head + "(" + names(executable.getGenericParameterTypes()) + ")" + thrown;
    }

    /** Compilers copy the value of a constant into the application. */
    private static String constant(Field field) {
        try {
            return field.getType().isPrimitive() && Modifier.isStatic(field.getModifiers())
                    ? " = " + field.get(null)
                    : "";
        } catch (IllegalAccessException e) {
            throw new AssertionError("A public field can be read", e);
        }
    }

    private static String names(Type[] types) {
        return Arrays.stream(types).map(Type::getTypeName).collect(Collectors.joining(", "));
    }

    @Test
    void every_class_and_member_of_the_release_is_there() {
        Set<String> offered = new TreeSet<>();
        classes().forEach(type -> offered.addAll(lines(type)));
        ApiBaseline.assertStillOffered(offered, LIST);
    }

    /** The configuration shows {@code Quota}. */
    @Test
    void no_signature_shows_an_internal_package_of_client_or_storage() {
        assertThat(classes().stream().map(Class::getPackageName).distinct())
                .filteredOn(name -> name.startsWith("io.kvorum.client") || name.startsWith("io.kvorum.storage"))
                .containsOnly("io.kvorum.client", "io.kvorum.storage", "io.kvorum.storage.quota");
    }

    /** A record pattern lists all components, so keeping the old constructor is not enough. */
    @Test
    void a_record_that_applications_create_gains_no_component() {
        List<String> released = ApiBaseline.released(LIST);
        assertThat(classes().stream()
                        .filter(type -> released.contains(type.getName() + " is a record"))
                        .filter(type -> !ONLY_READ.contains(type.getPackageName()))
                        .flatMap(type -> Arrays.stream(type.getRecordComponents()))
                        .map(RecordComponent::getAccessor)
                        .map(accessor -> line(accessor.getDeclaringClass(), accessor)))
                .isNotEmpty()
                .filteredOn(line -> !released.contains(line))
                .isEmpty();
    }

    /** An application may have classes of its own that implement one, to test itself for example. */
    @Test
    void an_interface_gains_only_methods_that_have_a_body() {
        List<String> released = ApiBaseline.released(LIST);
        for (Class<?> type : classes()) {
            if (type.isInterface() && released.contains(type.getName() + " is an interface")) {
                assertThat(members(type))
                        .filteredOn(member -> Modifier.isAbstract(member.getModifiers()))
                        .allSatisfy(member -> assertThat(released).contains(line(type, member)));
            }
        }
    }
}
