package io.kvorum.protocol;

import io.kvorum.replication.repair.PurgeStatus;
import io.kvorum.storage.metadata.PurgeHorizon;
import io.kvorum.storage.metadata.SealedJson;
import io.kvorum.version.MalformedRecordException;
import io.vertx.core.buffer.Buffer;

/** A {@link PurgeStatus} on the wire: one line of JSON with a checksum, or nothing while the node cannot tell. */
final class PurgeStatusCodec {
    private static final String SINCE = "sinceMillis";
    private static final String TOMBSTONES = "tombstonesMillis";
    private static final String RESERVED = "reservedMillis";
    private static final String RECEIVING = "receiving";

    private PurgeStatusCodec() {}

    static byte[] encode(PurgeStatus status) {
        return new SealedJson()
                .put(SINCE, status.horizon().sinceMillis())
                .put(TOMBSTONES, status.horizon().tombstonesMillis())
                .put(RESERVED, status.horizon().reservedMillis())
                .put(RECEIVING, status.receiving() ? 1 : 0)
                .seal();
    }

    static PurgeStatus decode(Buffer bodyOrNull) throws MalformedRecordException {
        if (bodyOrNull == null || bodyOrNull.length() == 0) {
            return null;
        }
        SealedJson json = SealedJson.parse(bodyOrNull.getBytes());
        return new PurgeStatus(
                new PurgeHorizon(json.number(SINCE), json.number(TOMBSTONES), json.number(RESERVED)),
                json.number(RECEIVING) != 0);
    }
}
