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
 * What the released builds offer to users and their programs, one line each. Today's build must offer all of it and may offer
 * more. A list is made from the source of a release, never from that of today.
 */
public final class PublicList {
    private static final Path DIRECTORY = Path.of("src", "test", "resources", "public");

    private PublicList() {}

    /** The lines of one list, for example {@code classes}. */
    public static List<String> released(String name) {
        try {
            return Files.readAllLines(file(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks that nothing released is missing. */
    public static void mustBeAmong(Collection<String> offered, String name) {
        writeIfAsked(name, offered);
        List<String> missing = new ArrayList<>(released(name));
        assertThat(missing).isNotEmpty();
        missing.removeAll(offered);
        assertThat(missing)
                .as("In %s, but not offered any more: programs of users rely on it", file(name))
                .isEmpty();
    }

    /** Adds to the list with {@code -Dkvorum.public.write=true}, which is for the source of a release. No line is ever taken out. */
    public static void writeIfAsked(String name, Collection<String> offered) {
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

    /** Each member of an answer with its kind, for example {@code replicas.answeredBy[]: String}; those of null are left out. */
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
