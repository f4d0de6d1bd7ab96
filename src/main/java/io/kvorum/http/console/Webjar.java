package io.kvorum.http.console;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;

/**
 * An npm library on the class path. The poms list which of its files the self-contained jars keep.
 *
 * @param artifact the artifact id in the group {@code org.webjars.npm}
 */
record Webjar(String artifact) {
    static final Webjar PREACT = new Webjar("preact");
    static final Webjar UPLOT = new Webjar("uplot");

    /** Opens one of the library's files; returns null if an application has excluded the library. */
    InputStream open(String file) throws IOException {
        String version = version();
        return version == null
                ? null
                : Webjar.class.getResourceAsStream(
                        "/META-INF/resources/webjars/" + artifact + "/" + version + "/" + file);
    }

    /** The version is part of each file's path. It is read from the webjar, because an application may choose another one. */
    private String version() throws IOException {
        try (InputStream in =
                Webjar.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/" + artifact + "/pom.properties")) {
            Properties pom = new Properties();
            if (in != null) {
                pom.load(in);
            }
            return pom.getProperty("version");
        }
    }
}
