package io.kvorum.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * Checks backward compatibility against the baselines in {@code src/test/resources/public}, which list the released public interface,
 * one element per line. The current build must offer every element, and may add more. Baselines are generated only from a release's
 * source.
 */
public final class ApiBaseline {
    private static final Path DIRECTORY = Path.of("src", "test", "resources", "public");

    private ApiBaseline() {}

    /** Returns the lines of one baseline, such as {@code classes}. */
    public static List<String> released(String name) {
        try {
            return Files.readAllLines(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Asserts that the current build offers every element of the named baseline. */
    public static void assertStillOffered(Collection<String> offered, String name) {
        updateIfRequested(name, offered);
        List<String> missing = new ArrayList<>(released(name));
        assertThat(missing).isNotEmpty();
        missing.removeAll(offered);
        assertThat(missing)
                .as("In %s, but not offered any more: programs of users rely on it", file(name))
                .isEmpty();
    }

    /** Extends the baseline if {@code -Dkvorum.public.write=true} is set, as it is for a release. Lines are never removed. */
    public static void updateIfRequested(String name, Collection<String> offered) {
        if (Boolean.getBoolean("kvorum.public.write")) {
            try {
                Files.createDirectories(DIRECTORY);
                TreeSet<String> lines = new TreeSet<>(offered);
                if (Files.exists(file(name))) {
                    lines.addAll(released(name));
                }
                Files.write(file(name), lines);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static Path file(String name) {
        return DIRECTORY.resolve(name + ".txt");
    }

    /** Returns the path and type of each non-null JSON member, such as {@code replicas.answeredBy[]: String}. */
    public static Collection<String> members(JsonObject json) {
        Collection<String> members = new TreeSet<>();
        addMembers("", json, members);
        return members;
    }

    private static void addMembers(String path, Object value, Collection<String> members) {
        if (value instanceof JsonObject object) {
            object.forEach(member -> addMembers(path + "." + member.getKey(), member.getValue(), members));
        } else if (value instanceof JsonArray array) {
            array.forEach(item -> addMembers(path + "[]", item, members));
        } else if (value != null) {
            members.add(path.substring(1) + ": "
                    + (value instanceof Number ? "Number" : value.getClass().getSimpleName()));
        }
    }
}
