package io.kvorum.cli.backup;

import io.kvorum.cli.backupfile.Predecessor;
import io.kvorum.cli.command.FileReplacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Writes a backup to a file that the user has named. An interrupted run's file serves as the {@link Predecessor}, but is never appended to.
 * A user who stops an application and reruns the command expects the backup to include the last writes.
 */
final class NamedBackup {
    /** The suffix that moves an unfinished file out of the way. If this run is interrupted too, the next one uses the longer file. */
    private static final String SET_ASIDE = ".old";

    private final NewBackup backup;
    private final Consumer<String> tell;

    NamedBackup(NewBackup backup, Consumer<String> tell) {
        this.backup = backup;
        this.tell = tell;
    }

    void writeTo(Path file) throws IOException {
        Path part = FileReplacement.partOf(file);
        Path aside = FileReplacement.withSuffix(part, SET_ASIDE);
        FileReplacement.requireIdle(part);
        setAsideLongest(part, aside);
        try (FileReplacement replacement = FileReplacement.viaPart(file)) {
            backup.fill(replacement, predecessor(aside, replacement.owner()), OptionalLong.empty());
            replacement.commit();
        } catch (IOException e) {
            Files.deleteIfExists(aside);
            throw e;
        }
        Files.deleteIfExists(aside);
    }

    private void setAsideLongest(Path part, Path aside) throws IOException {
        List<Unfinished> usable = new ArrayList<>();
        for (Path file : List.of(part, aside)) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                Unfinished left = Unfinished.read(file);
                Optional<String> obstacle = left.obstacle(backup);
                if (obstacle.isPresent()) {
                    left.discard(obstacle.get(), tell);
                } else {
                    usable.add(left);
                }
            }
        }
        usable.sort(Comparator.comparingLong(Unfinished::bytes));
        if (!usable.isEmpty() && usable.get(usable.size() - 1).file().equals(part)) {
            Files.deleteIfExists(aside);
            Files.move(part, aside);
        }
    }

    private Predecessor predecessor(Path aside, UserPrincipal user) throws IOException {
        if (!Files.exists(aside)) {
            return Predecessor.none();
        }
        Unfinished left = Unfinished.read(aside);
        Optional<String> obstacle = left.obstacle(backup, user);
        if (obstacle.isPresent()) {
            left.discard(obstacle.get(), tell);
            return Predecessor.none();
        }
        tell.accept(Unfinished.RESUMING);
        return new Predecessor(List.of(aside), null, backup.reading());
    }
}
