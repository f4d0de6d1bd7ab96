package io.kvorum.port;

import java.util.List;
import java.util.function.Consumer;

/** Resolves host names. Calls and callbacks run on one event loop, which is never blocked. */
@FunctionalInterface
public interface Names {
    /**
     * Resolves a name, which may take minutes if no name server responds.
     *
     * @param found receives at least one address, the preferred one first; IPv6 addresses have no brackets
     * @param failed receives the reason if the name cannot be resolved
     */
    void lookUp(String name, Consumer<List<String>> found, Consumer<Throwable> failed);
}
