package io.kvorum.replication.transfer;

import io.kvorum.cluster.CopyPositions;
import io.kvorum.port.Scheduler;
import io.kvorum.ring.KeyRanges;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** This node's {@link CopyPositions}, which reach the disk within a second of each change. Used on the coordinator's loop. */
public final class CopyPositionsFile {
    private static final long SAVE_MILLIS = 1_000;

    private final Function<CopyPositions, Future<Void>> save;
    private final Scheduler scheduler;
    private CopyPositions current;
    private boolean isSaving;

    public CopyPositionsFile(CopyPositions saved, Function<CopyPositions, Future<Void>> save, Scheduler scheduler) {
        this.current = saved;
        this.save = save;
        this.scheduler = scheduler;
    }

    CopyPositions get() {
        return current;
    }

    void set(CopyPositions next) {
        if (!next.equals(current)) {
            current = next;
            saveSoon();
        }
    }

    /** A failed write is not repeated before the next change, because an outdated file only costs some copying. */
    private void saveSoon() {
        if (isSaving) {
            return;
        }
        isSaving = true;
        scheduler.after(SAVE_MILLIS, () -> {
            CopyPositions written = current;
            save.apply(written).onComplete(ended -> {
                isSaving = false;
                if (!written.equals(current)) {
                    saveSoon();
                }
            });
        });
    }

    public static byte[] encode(CopyPositions positions) {
        SealedJson json = new SealedJson();
        for (int i = 0; i < positions.all().size(); i++) {
            CopyPositions.Position position = positions.all().get(i);
            json.put("ranges" + i, position.ranges().toString())
                    .put("lastKey" + i, position.lastKey())
                    .put("percent" + i, position.percent());
        }
        return json.put("count", positions.all().size()).seal();
    }

    public static CopyPositions decode(byte[] content) throws MalformedRecordException {
        SealedJson json = SealedJson.parse(content);
        List<CopyPositions.Position> all = new ArrayList<>();
        try {
            for (int i = 0; i < json.number("count"); i++) {
                all.add(new CopyPositions.Position(
                        KeyRanges.parse(json.text("ranges" + i)), json.text("lastKey" + i), (int)
                                Math.min(100, json.number("percent" + i))));
            }
        } catch (IllegalArgumentException e) {
            throw MalformedRecordException.content(e.getMessage());
        }
        return new CopyPositions(all);
    }
}
