package io.kvorum.cli.locks;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** This machine's name, for a label. Java reveals it only after resolving it, which a silent name server delays by many seconds. */
final class HostName {
    private HostName() {}

    static Optional<String> find() {
        return find(
                Path.of("/proc/sys/kernel/hostname"),
                () -> InetAddress.getLocalHost().getHostName(),
                Duration.ofMillis(500));
    }

    static Optional<String> find(Path kernelFile, Callable<String> lookup, Duration timeout) {
        try {
            return Optional.of(Files.readString(kernelFile).strip());
        } catch (IOException notLinux) {
            return lookUp(lookup, timeout);
        }
    }

    private static Optional<String> lookUp(Callable<String> lookup, Duration timeout) {
        FutureTask<String> name = new FutureTask<>(lookup);
        Thread thread = new Thread(name, "host-name");
        thread.setDaemon(true);
        thread.start();
        try {
            return Optional.of(name.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unknown) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
