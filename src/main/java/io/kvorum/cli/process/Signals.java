package io.kvorum.cli.process;

import java.io.File;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signals as calls. The JVM's own answer to them, shutdown hooks, knows neither an exit status of our choice
 * nor a second signal; {@code sun.misc.Signal} does, and is reached by reflection because it is no part of Java SE.
 */
public final class Signals {
    private static final Logger LOG = LoggerFactory.getLogger(Signals.class);

    /** @param undo gives the signal back to the handler that it had before */
    record Registration(int number, Runnable undo) {}

    private Signals() {}

    /** Runs the handler at each SIGTERM and SIGINT, on a thread of the JVM's. */
    public static void onTermination(Runnable handler) {
        handle("TERM", handler);
        handle("INT", handler);
    }

    /**
     * Runs the handler when the terminal is gone, on a thread of the JVM's. A process that was started to outlive it, as by
     * {@code nohup}, goes on ignoring that.
     */
    public static void onHangUp(Runnable handler) {
        // Windows has none.
        if (File.separatorChar == '/') {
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
     * Passes the number of a signal to the handler each time it comes, on a thread of the JVM's.
     *
     * @return empty when this system has no such signal, or this process was started to ignore it, which its children shall inherit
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
