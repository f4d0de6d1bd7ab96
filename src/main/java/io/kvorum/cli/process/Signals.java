package io.kvorum.cli.process;

import io.kvorum.runtime.OperatingSystem;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs signal handlers. Shutdown hooks can neither choose the exit status nor react to a second signal, so this uses
 * {@code sun.misc.Signal}. That class is not part of Java SE, and is accessed by reflection.
 */
public final class Signals {
    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    /**
     * An installed handler.
     *
     * @param undo restores the signal's previous handler
     */
    record Registration(int number, Runnable undo) {}

    private Signals() {}

    /** Runs the handler on a JVM thread for each SIGTERM and SIGINT. */
    public static void onTermination(Runnable handler) {
        handle("TERM", handler);
        handle("INT", handler);
    }

    /** Runs the handler on a JVM thread when the terminal closes. A process started with {@code nohup} keeps ignoring SIGHUP. */
    public static void onHangUp(Runnable handler) {
        // Windows has no SIGHUP.
        if (!OperatingSystem.isWindows()) {
            handle("HUP", handler);
        }
    }

    private static void handle(String name, Runnable handler) {
        try {
            install(signal(name), proxy(name, handler));
        } catch (ReflectiveOperationException | IllegalArgumentException e) {
            LOG.warn(
                    "Cannot install a SIG{} handler on this platform, so the node will not shut down cleanly if it"
                            + " receives this signal",
                    name,
                    e);
        }
    }

    /**
     * Calls the handler on a JVM thread, with the signal's number, each time the signal arrives.
     *
     * @return empty if the system has no such signal, or if the process was started with it ignored, which child processes must inherit
     */
    static Optional<Registration> register(String name, IntConsumer handler) {
        try {
            Object signal = signal(name);
            int number = (int) signal.getClass().getMethod("getNumber").invoke(signal);
            Object before = install(signal, proxy(name, () -> handler.accept(number)));
            if (before == handlerType().getField("SIG_IGN").get(null)) {
                install(signal, before);
                return Optional.empty();
            }
            return Optional.of(new Registration(number, () -> restore(signal, before)));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    private static void restore(Object signal, Object handler) {
        try {
            install(signal, handler);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException("Failed to unregister the " + signal + " handler: " + cause, e);
        }
    }

    private static Object signal(String name) throws ReflectiveOperationException {
        return Class.forName("sun.misc.Signal").getConstructor(String.class).newInstance(name);
    }

    private static Class<?> handlerType() throws ClassNotFoundException {
        return Class.forName("sun.misc.SignalHandler");
    }

    /** Returns the handler that the signal had before. */
    private static Object install(Object signal, Object handler) throws ReflectiveOperationException {
        return signal.getClass()
                .getMethod("handle", signal.getClass(), handlerType())
                .invoke(null, signal, handler);
    }

    private static Object proxy(String name, Runnable handler) throws ClassNotFoundException {
        InvocationHandler invocation = (proxy, method, arguments) -> switch (method.getName()) {
            case "handle" -> {
                handler.run();
                yield null;
            }
            case "hashCode" -> System.identityHashCode(proxy);
            case "equals" -> proxy == arguments[0];
            default -> "handler of SIG" + name;
        };
        return Proxy.newProxyInstance(Signals.class.getClassLoader(), new Class<?>[] {handlerType()}, invocation);
    }
}
