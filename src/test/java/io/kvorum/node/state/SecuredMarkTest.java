package io.kvorum.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.testing.FaultyDisk;
import io.kvorum.testing.LoggedLines;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SecuredMarkTest {
    @Test
    void a_full_disk_draws_a_warning_and_still_keeps_the_mark() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        disk.setCapacity(0);

        try (LoggedLines log = LoggedLines.of(SecuredMark.class.getName())) {
            SecuredMark.write(disk);

            assertThat(log.all()).singleElement().asString().contains("WARN", "No space left");
        }
        assertThat(SecuredMark.exists(disk.afterPowerLoss(() -> false))).isTrue();
    }
}
