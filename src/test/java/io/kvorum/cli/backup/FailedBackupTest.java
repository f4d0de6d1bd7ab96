package io.kvorum.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.CliTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedBackupTest extends CliTest {
    /** A malformed page fails as a full disk does, with an {@link IOException}. */
    @Test
    void a_backup_whose_file_was_deleted_does_not_offer_to_resume(@TempDir Path directory) {
        node.override(request -> request.response()
                .setStatusCode(request.path().equals("/kv") ? 200 : 404)
                .end(
                        request.getParam("after") == null
                                ? "{\"keys\":[{\"key\":\"a\",\"value\":1}],\"next\":\"a\"}"
                                : "{\"keys\":7}"));

        Outcome failed = run("backup", "--dir", directory.toString());

        assertThat(failed.exit()).isOne();
        assertThat(failed.err())
                .contains("was deleted", "free some space", "--keep frees none")
                .doesNotContain("resume");
        assertThat(directory).isDirectoryNotContaining("glob:**.part");
    }
}
