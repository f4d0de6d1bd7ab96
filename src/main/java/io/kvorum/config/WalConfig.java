package io.kvorum.config;

import io.kvorum.storage.FsyncPolicy;
import java.util.Objects;

/**
 * How the write-ahead log reaches the disk.
 *
 * @param fsync default always, one of always, interval, never; anything else may lose acknowledged writes
 * @param fsyncIntervalMs ms, default 100, 1..60000; used with {@link FsyncPolicy#INTERVAL} only
 * @param segmentBytes bytes, default 67108864, 65536..1073741824; a new segment begins when one has grown so large; at
 *     least {@code limits.batchBytes}
 */
public record WalConfig(FsyncPolicy fsync, long fsyncIntervalMs, long segmentBytes) {
    static final ConfigField<FsyncPolicy> FSYNC = ConfigField.of(
            "wal.fsync",
            new ChoiceType<>(FsyncPolicy.class),
            FsyncPolicy.ALWAYS,
            "When to fsync the write-ahead log: before each acknowledgement, every wal.fsyncIntervalMs, or never. Only"
                    + " \"always\" preserves every acknowledged write if the machine crashes.");

    static final ConfigField<Long> FSYNC_INTERVAL = ConfigField.integer(
            "wal.fsyncIntervalMs", Unit.MILLIS, 100, 1, 60_000, "Time between fsyncs when wal.fsync is \"interval\".");

    static final ConfigField<Long> SEGMENT = ConfigField.integer(
            "wal.segmentBytes",
            Unit.BYTES,
            67_108_864,
            65_536,
            1_073_741_824,
            "Size at which the write-ahead log starts a new file. At least limits.batchBytes.");

    public WalConfig {
        Objects.requireNonNull(fsync, "fsync");
    }

    static WalConfig from(Settings settings) {
        return new WalConfig(settings.get(FSYNC), settings.get(FSYNC_INTERVAL), settings.get(SEGMENT));
    }

    void into(Settings settings) {
        settings.put(FSYNC, fsync).put(FSYNC_INTERVAL, fsyncIntervalMs).put(SEGMENT, segmentBytes);
    }
}
