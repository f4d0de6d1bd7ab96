package io.kvorum.runtime;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds JVM flags that have no effect or do not fit the memory limit. The JVM reports neither: the last occurrence of a flag wins, and
 * jvm.options makes it skip unknown flags.
 *
 * @param arguments the JVM's arguments, in the order in which it read them
 * @param isKnown whether the JVM has an -XX flag of that name
 * @param heapBytes the maximum heap size
 * @param limitBytes the memory of the container or machine
 */
public record JvmWarnings(List<String> arguments, Predicate<String> isKnown, long heapBytes, long limitBytes) {
    /** The first flag of jvm.options. */
    private static final String SKIP_UNKNOWN = "-XX:+IgnoreUnrecognizedVMOptions";

    private static final Pattern NAMED = Pattern.compile("-XX:[+-]?([^=:]*).*|(-D[^=]*).*", Pattern.DOTALL);

    /** Matches the valid arguments other than -XX flags, which are checked by asking the JVM. */
    private static final Pattern STANDARD = Pattern.compile(
            "[^-].*|-(D|-|agent|javaagent|verbose|ea|da|esa|dsa|enable|disable|server|client|splash).*"
                    + "|-X(batch|bootclasspath|check|comp|concurrentio|debug|diag|dock|future|int|log|maxf|maxjitcodesize|minf"
                    + "|mixed|mn|ms|mx|noagent|noclassgc|rs|run|share|showSettings|ss|startOnFirstThread|verify).*",
            Pattern.DOTALL);

    /** Valid flags that the JVM may not list. Two name files with more flags, and the third is in jvm.options but exists only on Linux. */
    private static final Set<String> UNLISTED = Set.of("Flags", "VMOptionsFile", "UseTransparentHugePages");

    /** Flags whose occurrences accumulate instead of overriding each other. */
    private static final Set<String> REPEATABLE = Set.of("CompileCommand", "OnError", "OnOutOfMemoryError");

    /** Maps a flag to the one that overrides it, regardless of their order. */
    private static final Map<String, String> SUPERSEDED = Map.of(
            "MaxRAMFraction", "MaxRAMPercentage",
            "InitialRAMFraction", "InitialRAMPercentage");

    private static final String PROPERTY_PREFIX = "-Dkvorum.";

    private static final String CLASS_ARCHIVE = PROPERTY_PREFIX + "classArchive";
    private static final String GRANTED = "-D" + MachineMemory.GRANTED;
    private static final String HEAP_PERCENT = "-D" + MachineMemory.HEAP_PERCENT;

    /** Variables that start scripts read, but the JVM does not. */
    private static final List<String> SCRIPT_VARIABLES = List.of("KVORUM_JAVA_OPTS", "JAVA_OPTS", "JVM_OPTS");

    /** The memory that the JVM needs outside the heap. */
    private static final long MIN_NATIVE_BYTES = 140L << 20;

    /** Above the share that jvm.options gives to the heap, even after the JVM has rounded it up. */
    private static final int LARGE_HEAP_PERCENT = 65;

    /** The warnings for the running JVM. */
    public static List<String> ofThisJvm(Map<String, String> environment) {
        // A JVM other than HotSpot cannot be asked for its flags.
        boolean canBeAsked = MachineMemory.flag("MaxHeapSize").isPresent();
        return new JvmWarnings(
                        ManagementFactory.getRuntimeMXBean().getInputArguments(),
                        name -> !canBeAsked || MachineMemory.flag(name).isPresent(),
                        Runtime.getRuntime().maxMemory(),
                        MachineMemory.availableBytes())
                .find(environment);
    }

    List<String> find(Map<String, String> environment) {
        List<String> warnings = new ArrayList<>();
        int optionsFile = startOfOptionsFile();
        for (int i = 0; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            whyIgnored(argument, i < optionsFile ? arguments.subList(optionsFile, arguments.size()) : List.of())
                    .ifPresent(
                            why -> warnings.add("The JVM flag " + shown(argument) + " has no effect because " + why));
        }
        for (String variable : SCRIPT_VARIABLES) {
            if (Stream.of(environment.getOrDefault(variable, "").split("\\s+", -1))
                    .anyMatch(word -> word.matches("-[XD][^\"']*") && !arguments.contains(word))) {
                warnings.add("The environment variable " + variable + " has no effect because the JVM does not read"
                        + " it. Use JDK_JAVA_OPTIONS, or KVORUM_JAVA_OPTS with bin/kvorum.");
            }
        }
        memory(warnings);
        return warnings.stream().distinct().toList();
    }

    /** The index of the first flag from jvm.options, or -1 without that file. */
    private int startOfOptionsFile() {
        int marker = arguments.stream().map(JvmWarnings::name).toList().indexOf(HEAP_PERCENT);
        return arguments.subList(0, marker + 1).lastIndexOf(SKIP_UNKNOWN);
    }

    /**
     * A clause that follows "because", and the remedy.
     *
     * @param later the flags from jvm.options on, if the argument precedes them
     */
    private Optional<String> whyIgnored(String argument, List<String> later) {
        String name = name(argument);
        boolean isUnknown = argument.startsWith("-XX:")
                ? !UNLISTED.contains(name) && !isKnown.test(name)
                : !STANDARD.matcher(argument).matches();
        if (isUnknown && arguments.contains(SKIP_UNKNOWN)) {
            return Optional.of("this JVM does not know it. Check its spelling, or remove it.");
        }
        if (name.startsWith(PROPERTY_PREFIX)
                && !Set.of(GRANTED, HEAP_PERCENT, CLASS_ARCHIVE).contains(name)) {
            return Optional.of("the node has no such system property. For settings, use --set.");
        }
        if (SUPERSEDED.containsKey(name)) {
            return last(arguments, SUPERSEDED.get(name)).map(other -> other + " takes precedence. Use that flag.");
        }
        return last(later, name)
                .filter(winner -> !winner.equals(argument) && !REPEATABLE.contains(name))
                .map(winner -> shown(winner)
                        + " comes later: the JVM reads JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS before"
                        + " jvm.options. Move the flag to _JAVA_OPTIONS, or to KVORUM_JAVA_OPTS with bin/kvorum.");
    }

    private void memory(List<String> warnings) {
        Optional<String> granted = last(arguments, GRANTED);
        long grantedBytes = granted.flatMap(flag -> MachineMemory.parse(flag.substring(flag.indexOf('=') + 1)))
                .orElse(limitBytes);
        if (grantedBytes > limitBytes) {
            warnings.add(granted.orElseThrow() + " exceeds the " + (limitBytes >> 20) + " MiB of this container or"
                    + " machine, so the node plans with that much. Lower the flag, or add memory.");
        }
        if (granted.isPresent()) {
            last(arguments, "MaxDirectMemorySize")
                    .ifPresent(
                            direct -> warnings.add(granted.get() + " gives the node no memory beyond the heap, because "
                                    + direct + " is set. Remove one of the two."));
        }
        long bytes = Math.min(grantedBytes, limitBytes);
        // HeapGuard reports a heap above the limit.
        if (heapBytes <= bytes && heapBytes > Math.max(bytes - MIN_NATIVE_BYTES, bytes / 100 * LARGE_HEAP_PERCENT)) {
            warnings.add("The maximum heap size (" + (heapBytes >> 20) + " MiB) leaves too little of the memory limit ("
                    + (bytes >> 20) + " MiB) for the JVM itself, which needs " + (MIN_NATIVE_BYTES >> 20)
                    + " MiB or more. The node may be OOM-killed. Lower -Xmx or -XX:MaxRAMPercentage.");
        }
    }

    private static Optional<String> last(List<String> flags, String name) {
        return flags.stream().filter(flag -> name(flag).equals(name)).reduce((first, second) -> second);
    }

    /** The flag's name. Flags with the same name override each other. */
    private static String name(String argument) {
        Matcher named = NAMED.matcher(argument);
        if (named.matches()) {
            return named.group(1) != null ? named.group(1) : named.group(2);
        }
        return argument.startsWith("-Xmn") ? "MaxNewSize" : argument;
    }

    /** Hides the value of a system property, even a misspelt one, because it may be a password. */
    private static String shown(String argument) {
        return argument.startsWith("-X") ? argument : argument.replaceFirst("(?s)=.*", "");
    }
}
