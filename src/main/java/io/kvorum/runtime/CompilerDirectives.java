package io.kvorum.runtime;

import com.sun.management.VMOption;
import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps HotSpot's optimizing compiler away from the JDK's code that loads classes and links lambdas. That code is hot only during a
 * start, and optimizing it takes a fifth of the start's processor time. A jar cannot carry JVM flags, so the running JVM is told.
 */
public final class CompilerDirectives {
    private static final String DIRECTIVES = """
            [{
              "match": [
                "jdk/internal/org/objectweb/asm/*.*",
                "jdk/internal/classfile/*.*",
                "jdk/internal/loader/*.*",
                "java/lang/ClassLoader.*",
                "java/lang/invoke/MethodType*.*",
                "java/lang/invoke/MemberName*.*",
                "java/lang/invoke/MethodHandles$Lookup*.*",
                "java/lang/invoke/*LambdaMetafactory*.*",
                "java/lang/invoke/InvokerBytecodeGenerator.*",
                "java/lang/invoke/TypeConvertingMethodAdapter.*",
                "java/lang/invoke/LambdaForm.*",
                "java/lang/invoke/LambdaFormEditor*.*",
                "java/lang/invoke/MethodHandleNatives.*",
                "sun/invoke/*.*",
                "java/util/jar/*.*",
                "java/util/zip/Zip*.*",
                "java/util/zip/InflaterInputStream.*",
                "java/net/URL.*",
                "java/net/URLStreamHandler.*",
                "sun/net/www/*.*"
              ],
              "c2": {"Exclude": true}
            }]
            """;

    private CompilerDirectives() {}

    /** Affects the whole JVM, so it is only for a node that has a process of its own. */
    public static void addIfUseful() {
        // With a class archive, that code has little to do.
        if (flag("TieredStopAtLevel").equals("4")
                && flag("TieredCompilation").equals("true")
                && flag("SharedArchiveFile").isEmpty()
                && flag("AOTCache").isEmpty()) {
            add();
        }
    }

    private static String flag(String name) {
        return MachineMemory.flag(name).map(VMOption::getValue).orElse("");
    }

    private static void add() {
        try {
            Path file = Files.createTempFile("kvorum-directives", ".json");
            try {
                Files.writeString(file, DIRECTIVES);
                execute("Compiler.directives_add \"" + file + "\"");
            } finally {
                Files.delete(file);
            }
        } catch (IOException | ReflectiveOperationException | InaccessibleObjectException unavailable) {
            // Without a temporary directory or this command, the start only takes longer.
        }
    }

    /** The jar's manifest opens this package. The public way starts the MBean server, which would cost a third of the gain. */
    private static void execute(String command) throws ReflectiveOperationException {
        Class<?> commands = Class.forName("com.sun.management.internal.DiagnosticCommandImpl");
        Method instance = commands.getDeclaredMethod("getDiagnosticCommandMBean");
        Method execute = commands.getDeclaredMethod("executeDiagnosticCommand", String.class);
        instance.setAccessible(true);
        execute.setAccessible(true);
        Object beanOrNull = instance.invoke(null);
        if (beanOrNull != null) {
            execute.invoke(beanOrNull, command);
        }
    }
}
