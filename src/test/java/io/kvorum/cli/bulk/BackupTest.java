package io.kvorum.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.cli.backupfile.BackupHeader;
import io.kvorum.cli.backupfile.BackupReader;
import io.kvorum.cli.backupfile.BackupReader.DamagedException;
import io.kvorum.cli.backupfile.BackupWriter;
import io.kvorum.cli.backupfile.Origin;
import io.kvorum.cli.entry.Item;
import io.kvorum.json.fast.Checksum;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupTest {
    private static final List<String> ENTRIES = List.of(
            "{\"key\":\"a\",\"timestamp\":\"1.00000\",\"bytes\":1,\"value\":\"1\"}",
            "{\"key\":\"keys\",\"value\":{\"keys\":3}}",
            "{\"key\":\"ü\\n\",\"valueBase64\":\"/9g=\",\"contentType\":\"image/png\"}");

    private static byte[] backup() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupWriter writer = new BackupWriter(out, new BackupHeader("2026-12-24T20:15:30Z", "", Origin.UNKNOWN));
        for (String entry : ENTRIES) {
            writer.entry(entry);
        }
        writer.end();
        return out.toByteArray();
    }

    private static BackupReader reader(byte[] file) throws IOException {
        return new BackupReader(new ByteArrayInputStream(file));
    }

    private static long verify(String file) throws IOException {
        return reader(file.getBytes(UTF_8)).verify();
    }

    @Test
    void what_was_written_is_read() throws IOException {
        assertThat(reader(backup()).verify()).isEqualTo(3);
        List<String> puts = new ArrayList<>();
        BackupReader reader = reader(backup());
        for (Item item = reader.next(); item != null; item = reader.next()) {
            puts.addAll(((Item.Entry) item).puts());
        }
        assertThat(puts).containsExactly("{\"key\":\"a\",\"value\":\"1\"}", ENTRIES.get(1), ENTRIES.get(2));
        assertThat(reader.next()).isNull();
    }

    @Test
    void line_ends_of_windows_change_nothing() throws IOException {
        assertThat(verify(new String(backup(), UTF_8).replace("\n", "\r\n"))).isEqualTo(3);
    }

    @Test
    void one_that_ends_early_is_refused_wherever_it_ends() throws IOException {
        byte[] whole = backup();
        // The line end after the last line says nothing.
        for (int length = 0; length < whole.length - 1; length++) {
            byte[] part = java.util.Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> reader(part).verify())
                    .as("%s bytes", length)
                    .isInstanceOf(DamagedException.class);
        }
    }

    @Test
    void each_changed_byte_is_noticed() throws IOException {
        byte[] whole = backup();
        for (int at = 0; at < whole.length - 1; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 4;
            assertThatThrownBy(() -> reader(changed).verify()).as("byte %s", at).isInstanceOf(IOException.class);
        }
    }

    @Test
    void lines_that_are_whole_and_not_those_that_were_written_are_noticed() throws IOException {
        List<String> lines = new String(backup(), UTF_8).lines().toList();
        List<String> fewer = new ArrayList<>(lines);
        fewer.remove(2);
        assertThatThrownBy(() -> verify(String.join("\n", fewer))).hasMessageContaining("Some lines are missing");
        List<String> swapped = new ArrayList<>(lines);
        Collections.swap(swapped, 1, 2);
        assertThatThrownBy(() -> verify(String.join("\n", swapped))).hasMessageContaining("out of order");
        assertThatThrownBy(() -> verify(String.join("\n", lines) + "\n" + lines.get(1)))
                .hasMessageContaining("after its end marker");
    }

    @Test
    void another_file_and_a_newer_form_are_refused_as_such() {
        assertThatThrownBy(() -> verify("{\"key\":\"a\",\"value\":1}\n")).hasMessageContaining("kvorum import");
        byte[] newer = "{\"kvorumBackup\":3,\"created\":\"\"".getBytes(UTF_8);
        assertThatThrownBy(() -> reader(Checksum.seal(newer, newer.length))).hasMessageContaining("newer version");
    }
}
