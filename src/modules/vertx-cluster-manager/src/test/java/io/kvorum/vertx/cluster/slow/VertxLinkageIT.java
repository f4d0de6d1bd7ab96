package io.kvorum.vertx.cluster.slow;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.embed.EmbeddedKvorum;
import io.kvorum.vertx.cluster.KvorumClusterManager;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;

/** Kvorum is compiled against the newest Vert.x. This checks its bytecode against the oldest, which .ci/cluster-manager fetches. */
class VertxLinkageIT {
    /** @param member the name and descriptor of a method or field, or empty for the class itself */
    private record Reference(String owner, String member) {}

    @Test
    void every_class_method_and_field_that_kvorum_uses_exists_in_the_oldest_vertx() throws Exception {
        Map<String, ClassNode> ours = new HashMap<>();
        for (Class<?> type : List.of(EmbeddedKvorum.class, KvorumClusterManager.class)) {
            read(
                    Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI()),
                    ClassReader.SKIP_DEBUG,
                    ours);
        }
        Map<String, ClassNode> oldest = withVertx(ours, Stream.of(new File("target/vertx-5.0").listFiles()));
        Map<String, ClassNode> newest = withVertx(
                ours,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(File::new));

        Set<String> missing = new TreeSet<>();
        ours.forEach((name, type) -> references(type)
                .filter(used -> !resolves(used, oldest) && resolves(used, newest))
                .forEach(used -> missing.add(name + " uses " + used)));

        assertThat(missing).isEmpty();
        assertThat(ours).as("classes looked at").hasSizeGreaterThan(1_000);
        Reference added = new Reference(
                "io/vertx/ext/web/client/WebClient",
                "request(Lio/vertx/core/http/RequestOptions;)Lio/vertx/ext/web/client/HttpRequest;");
        assertThat(resolves(added, newest) && !resolves(added, oldest))
                .as("a newer method would be noticed")
                .isTrue();
    }

    private static Map<String, ClassNode> withVertx(Map<String, ClassNode> ours, Stream<File> jars) throws IOException {
        Map<String, ClassNode> classes = new HashMap<>(ours);
        for (File jar : jars.filter(file -> file.getName().matches("vertx-.*[0-9]\\.jar"))
                .toList()) {
            read(jar.toPath(), ClassReader.SKIP_CODE, classes);
        }
        return classes;
    }

    private static void read(Path root, int flags, Map<String, ClassNode> into) throws IOException {
        if (!Files.isDirectory(root)) {
            try (FileSystem jar = FileSystems.newFileSystem(root)) {
                read(jar.getPath("/"), flags, into);
            }
            return;
        }
        try (Stream<Path> files = Files.walk(root.resolve("io"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                ClassNode type = new ClassNode();
                new ClassReader(Files.readAllBytes(file)).accept(type, flags);
                into.put(type.name, type);
            }
        }
    }

    private static Stream<String> supertypes(ClassNode type) {
        return Stream.concat(Stream.of(type.superName), type.interfaces.stream());
    }

    private static Stream<Reference> references(ClassNode type) {
        return Stream.concat(
                        supertypes(type).map(name -> new Reference(name, "")),
                        type.methods.stream()
                                .flatMap(method -> Arrays.stream(method.instructions.toArray()))
                                .flatMap(VertxLinkageIT::usedBy))
                .distinct();
    }

    private static Stream<Reference> usedBy(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call) {
            return Stream.of(new Reference(call.owner, call.name + call.desc));
        }
        if (instruction instanceof FieldInsnNode field) {
            return Stream.of(new Reference(field.owner, field.name + field.desc));
        }
        if (instruction instanceof InvokeDynamicInsnNode lambda
                && lambda.bsm.getOwner().endsWith("LambdaMetafactory")) {
            Handle target = (Handle) lambda.bsmArgs[1];
            return Stream.of(
                    new Reference(Type.getReturnType(lambda.desc).getInternalName(), lambda.name + lambda.bsmArgs[0]),
                    new Reference(target.getOwner(), target.getName() + target.getDesc()));
        }
        return instruction instanceof TypeInsnNode type ? Stream.of(new Reference(type.desc, "")) : Stream.empty();
    }

    private static boolean resolves(Reference used, Map<String, ClassNode> classes) {
        ClassNode type = classes.get(used.owner());
        if (type == null) {
            return false;
        }
        String member = used.member();
        return member.isEmpty()
                || type.methods.stream().anyMatch(method -> member.equals(method.name + method.desc))
                || type.fields.stream().anyMatch(field -> member.equals(field.name + field.desc))
                || (!member.startsWith("<init>")
                        && supertypes(type).anyMatch(name -> resolves(new Reference(name, member), classes)));
    }
}
