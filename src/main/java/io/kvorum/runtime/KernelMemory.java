package io.kvorum.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * This process's memory figures, as Linux reports them. They are read directly, because JDKs without the fix for JDK-8349988 miss a
 * container's limit on kernels without cgroup v1 controllers.
 *
 * @param root the root of the file system
 */
record KernelMemory(Path root) {
    /** Also stands for a figure that is not known, as on other systems. */
    static final long UNLIMITED = Long.MAX_VALUE;

    long installedBytes() {
        return bytes("proc/meminfo", "MemTotal:").orElse(UNLIMITED);
    }

    /** This process's anonymous memory, which the kernel cannot reclaim; 0 if unknown. */
    long anonymousBytes() {
        return bytes("proc/self/status", "RssAnon:").orElse(0);
    }

    private OptionalLong bytes(String file, String label) {
        return lines(root.resolve(file)).stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                .findFirst();
    }

    /** The lowest limit of this process's cgroup and of those above it. */
    long limitBytes() {
        return cgroups().stream().mapToLong(Cgroup::limitBytes).reduce(UNLIMITED, Math::min);
    }

    /** The least that the machine or one of those cgroups has left. The page cache counts as free, because the kernel reclaims it. */
    long freeBytes() {
        long machine = bytes("proc/meminfo", "MemAvailable:").orElse(UNLIMITED);
        return cgroups().stream().mapToLong(Cgroup::freeBytes).reduce(machine, Math::min);
    }

    private List<Cgroup> cgroups() {
        List<Cgroup> cgroups = new ArrayList<>();
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            // The fields are the number of the hierarchy, its controllers (none in cgroup v2), and the path.
            String[] fields = line.split(":", 3);
            if (fields.length == 3 && (fields[1].isEmpty() || fields[1].equals("memory"))) {
                Path top = root.resolve("sys/fs/cgroup").resolve(fields[1]);
                // A container may see its own cgroup at the mount point, though its path is the host's.
                for (Path at = below(top, fields[2]); at.startsWith(top); at = at.getParent()) {
                    cgroups.add(new Cgroup(at, fields[1].isEmpty()));
                }
            }
        }
        return cgroups;
    }

    private record Cgroup(Path directory, boolean isV2) {
        long limitBytes() {
            return number(isV2 ? "memory.max" : "memory.limit_in_bytes", "").orElse(UNLIMITED);
        }

        long freeBytes() {
            long used = number(isV2 ? "memory.current" : "memory.usage_in_bytes", "")
                    .orElse(0);
            long cached = statistic("active_file") + statistic("inactive_file");
            return Math.max(0, limitBytes() - Math.max(0, used - cached));
        }

        /** Includes the cgroups below this one. */
        private long statistic(String name) {
            return number("memory.stat", (isV2 ? "" : "total_") + name + " ").orElse(0);
        }

        /** Empty for no limit, which is "max" in v2, and a number of 19 digits in v1. */
        private OptionalLong number(String file, String label) {
            return lines(directory.resolve(file)).stream()
                    .filter(line -> line.matches(label + "\\d{1,18}"))
                    .mapToLong(line -> Long.parseLong(line.substring(label.length())))
                    .findFirst();
        }
    }

    private static Path below(Path top, String cgroup) {
        try {
            return top.resolve("." + cgroup).normalize();
        } catch (InvalidPathException notInThisLocale) {
            return top;
        }
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.UTF_8);
        } catch (IOException absent) {
            return List.of();
        }
    }
}
