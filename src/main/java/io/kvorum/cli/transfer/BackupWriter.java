package io.kvorum.cli.transfer;

import io.kvorum.json.fast.Checksum;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;

/** Writes a {@linkplain BackupForm backup}. */
public final class BackupWriter implements Sink {
    private final OutputStream out;
    private final MessageDigest digest = BackupForm.sha256();
    private long keys;
    private boolean incomplete;

    /**
     * Begins a backup.
     *
     * @param created the moment, for people
     * @param prefix what all its keys begin with; empty for a backup of the whole cluster
     */
    public BackupWriter(OutputStream out, String created, String prefix, Origin origin) throws IOException {
        this.out = out;
        line("{\"" + BackupForm.MARK + "\":" + BackupForm.VERSION + ",\"created\":" + RawJson.string(created)
                + (prefix.isEmpty() ? "" : ",\"prefix\":" + RawJson.string(prefix))
                + (origin.isKnown()
                        ? ",\"cluster\":" + RawJson.string(origin.name()) + ",\"clusterId\":"
                                + RawJson.string(origin.id())
                        : "")
                + "}");
    }

    @Override
    public void entry(String json) throws IOException {
        line(json);
        keys++;
    }

    @Override
    public void markIncomplete() {
        incomplete = true;
    }

    /** Whether it is a partial backup. */
    public boolean isIncomplete() {
        return incomplete;
    }

    /** Without its last line it is no backup. */
    @Override
    public void end() throws IOException {
        line(BackupForm.end(keys, incomplete, HexFormat.of().formatHex(digest.digest())) + "}");
        out.flush();
    }

    private void line(String object) throws IOException {
        byte[] bytes = object.getBytes(StandardCharsets.UTF_8);
        // The checksum takes the place of the last brace.
        byte[] sealed = Checksum.seal(bytes, bytes.length - 1);
        digest.update(sealed);
        digest.update((byte) '\n');
        out.write(sealed);
        out.write('\n');
    }
}
