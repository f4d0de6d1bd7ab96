package io.kvorum.http.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The lookup of the console's files by name. No name can reach any other part of the class path. Used on one event
 * loop.
 */
public final class ConsoleFiles {
    private static final String FOLDER = "/io/kvorum/console/";
    private static final String PAGE = "index.html";
    private static final Pattern NAME = Pattern.compile("([a-z0-9-]{1,64}/)?[a-z0-9-]{1,64}\\.(js|css|svg)");

    private static final Map<String, String> CONTENT_TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml");

    /**
     * A cache of the files read so far. It holds only files that exist, so its size is bounded whatever names clients
     * request.
     */
    private final Map<String, byte[]> contents = new HashMap<>();

    /**
     * Finds a file, reading it on first use.
     *
     * @param name the raw path after {@code /console/}; empty for the page itself
     */
    public Optional<ConsoleFile> find(String name) {
        if (!name.isEmpty() && !NAME.matcher(name).matches()) {
            return Optional.empty();
        }
        String file = name.isEmpty() ? PAGE : name;
        String contentType = CONTENT_TYPES.get(file.substring(file.lastIndexOf('.') + 1));
        return Optional.ofNullable(contents.computeIfAbsent(file, ConsoleFiles::read))
                .map(content -> new ConsoleFile(contentType, content));
    }

    /** Reads a file; returns null if it does not exist. */
    private static byte[] read(String file) {
        try (InputStream in = open(file)) {
            return in == null ? null : in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("Reading the console's file " + file + " failed", e);
        }
    }

    private static InputStream open(String file) throws IOException {
        return switch (file) {
            case "lib/preact.js" -> Webjar.PREACT.open("dist/preact.umd.js");
            case "lib/hooks.js" -> Webjar.PREACT.open("hooks/dist/hooks.umd.js");
            case "lib/uplot.js" -> Webjar.UPLOT.open("dist/uPlot.iife.min.js");
            case "lib/uplot.css" -> Webjar.UPLOT.open("dist/uPlot.min.css");
            default -> ConsoleFiles.class.getResourceAsStream(FOLDER + file);
        };
    }
}
