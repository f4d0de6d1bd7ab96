package io.kvorum.runtime;

import java.util.Optional;

/** Checks a runtime made with jlink, in which a missing module would otherwise show only as the name of some class. */
public final class JdkModules {
    /** The modules with which all features work. */
    static final String ALL = "java.logging,java.naming,java.xml,jdk.crypto.ec,jdk.management,jdk.net,jdk.unsupported";

    private static final String MANAGEMENT = "jdk.management";

    private JdkModules() {}

    /** Why this runtime cannot run a node, or empty if it can. */
    public static Optional<String> problem() {
        return ModuleLayer.boot().findModule(MANAGEMENT).isPresent()
                ? Optional.empty()
                : Optional.of("A node needs the module " + MANAGEMENT + ", which this Java runtime lacks. Use a full"
                        + " JDK, or run jlink with --add-modules " + ALL);
    }
}
