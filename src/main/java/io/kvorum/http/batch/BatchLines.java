package io.kvorum.http.batch;

import io.kvorum.failure.KvorumException;
import io.kvorum.gateway.BatchItem;
import io.kvorum.http.exchange.JsonBodies;
import io.kvorum.http.server.BodyLines;

/** A source of batch items that arrive line by line, while earlier items are already being answered. */
final class BatchLines implements BatchSource {
    private final BodyLines lines;
    private KvorumException refusal;

    BatchLines(BodyLines lines) {
        this.lines = lines;
    }

    @Override
    public BatchItem next() {
        if (isOver()) {
            return null;
        }
        byte[] line;
        try {
            line = lines.next();
        } catch (KvorumException tooLong) {
            return BatchItem.refused(tooLong, lines.number());
        }
        if (line == null) {
            return null;
        }
        try {
            return BatchItem.ofLine(lines.number() == 1 ? JsonBodies.stripBom(line) : line, lines.number());
        } catch (KvorumException otherEncoding) {
            refusal = otherEncoding;
            return null;
        }
    }

    @Override
    public boolean isOver() {
        return refusal != null || lines.isOver();
    }

    @Override
    public KvorumException failure() {
        return refusal != null ? refusal : lines.failure();
    }
}
