package io.kvorum.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.released.Release;
import io.kvorum.version.ConflictPolicy;
import org.junit.jupiter.api.Test;

/** A node that overlooked this file of 0.7.0 would drop its siblings. */
class ReleasedSiblingsFileTest {
    @Test
    void the_file_keeps_its_name_and_its_content() {
        assertThat(Release.VERSION_0_7.files().resolve(StateFile.SIBLINGS.name()))
                .hasBinaryContent(StateFile.SIBLINGS.encoder().apply(ConflictPolicy.SIBLINGS));
    }
}
