package io.kvorum.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.LocalNodes;
import io.kvorum.testing.Http;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** The files that the command line of a released build writes, beside its data directories. */
public final class ReleasedFiles {
    public static final String BACKUP = "keys.backup";
    /** From {@code backup --dir --compress}, which has another digest than a named backup. */
    public static final String SCHEDULED = "scheduled.backup.gz";

    public static final String EXPORT = "keys.ndjson";
    /** Of {@link LwwKeys} in both; they hold the key {@code image} too. */
    public static final String SET = "saved: ";

    public static final String ACCOUNTS = "accounts.json";
    /** The token of each account that has one. They open nothing but the nodes of tests. */
    public static final String TOKENS = "tokens.json";
    /** What {@code token list -o json} printed. */
    public static final String LISTED = "accounts-listed.json";

    private ReleasedFiles() {}

    /** Lets the jar of that build write them anew. */
    public static void write(Release build, Path scratch) throws IOException {
        Files.createDirectories(build.files());
        try (LocalNodes cluster = build.keys().cluster(scratch, 1, 0)) {
            cluster.startFounders(build.jar());
            build.keys().write(SET, cluster.founders());
            String image = "{\"valueBase64\":\"/9gABw==\",\"contentType\":\"image/jpeg\"}";
            assertThat(Http.putJson(cluster.api(1).base() + "/kv/image", image).status())
                    .isEqualTo(200);
            cluster.command(
                    build.jar(),
                    "backup " + BACKUP + " --server " + cluster.node(1).address());
            cluster.command(
                    build.jar(),
                    "export " + EXPORT + " --server " + cluster.node(1).address());
            writeAccounts(build, cluster);
            if (build.knowsLevel7()) {
                writeScheduled(build, cluster, scratch);
            }
        }
        for (String name : List.of(BACKUP, EXPORT, ACCOUNTS)) {
            Files.copy(scratch.resolve(name), build.files().resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void writeScheduled(Release build, LocalNodes cluster, Path scratch) throws IOException {
        Path backups = Files.createDirectory(scratch.resolve("backups"));
        cluster.command(
                build.jar(),
                "backup --dir backups --compress --server " + cluster.node(1).address());
        try (DirectoryStream<Path> written = Files.newDirectoryStream(backups, "*.gz")) {
            Files.copy(
                    written.iterator().next(), build.files().resolve(SCHEDULED), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void writeAccounts(Release build, LocalNodes cluster) throws IOException {
        JsonObject tokens = new JsonObject();
        for (String account :
                List.of("shop --read shop/ --write shop/ --expires 2120-12-24", "root --all", "gone --all")) {
            String printed = cluster.command(build.jar(), "token create " + account);
            tokens.put(
                    account.substring(0, account.indexOf(' ')),
                    printed.lines()
                            .filter(line -> !line.contains(" "))
                            .findAny()
                            .orElseThrow());
        }
        cluster.command(build.jar(), "token create till --read shop/ --common-name till.example.com");
        if (build.knowsLevel5()) {
            cluster.command(
                    build.jar(), "token create cart --read cart/ --jwt-subject system:serviceaccount:shop:cart");
        }
        cluster.command(build.jar(), "token revoke gone");
        Files.writeString(build.files().resolve(TOKENS), tokens.encodePrettily() + "\n");
        Files.writeString(build.files().resolve(LISTED), cluster.command(build.jar(), "token list -o json"));
    }
}
