package io.kvorum.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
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
        long limit = UNLIMITED;
        for (String line : lines(root.resolve("proc/self/cgroup"))) {
            // The fields are the number of the hierarchy, its controllers (none in cgroup v2), and the path.
            String[] fields = line.split(":", 3);
            if (fields.length == 3 && fields[1].isEmpty()) {
                limit = Math.min(limit, lowest("sys/fs/cgroup", fields[2], "memory.max"));
            } else if (fields.length == 3 && fields[1].equals("memory")) {
                limit = Math.min(limit, lowest("sys/fs/cgroup/memory", fields[2], "memory.limit_in_bytes"));
            }
        }
        return limit;
    }

    /** A container may see its own cgroup at the mount point, though its path is the host's. The walk upwards ends there. */
    private long lowest(String mountPoint, String cgroup, String file) {
        Path top = root.resolve(mountPoint);
        long limit = UNLIMITED;
        for (Path at = below(top, cgroup); at.startsWith(top); at = at.getParent()) {
            for (String line : lines(at.resolve(file))) {
                // No limit is "max" in v2, and a number of 19 digits in v1.
                if (line.matches("\\d{1,18}")) {
                    limit = Math.min(limit, Long.parseLong(line));
                }
            }
        }
        return limit;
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
