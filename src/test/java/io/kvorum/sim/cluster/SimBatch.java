package io.kvorum.sim.cluster;

import io.kvorum.gateway.BatchExecution;
import io.kvorum.gateway.BatchItem;
import io.kvorum.gateway.Gateway;
import io.kvorum.gateway.ItemAnswer;
import io.kvorum.gateway.Sender;
import io.kvorum.request.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;

/** A client's batch at a simulated node, whose items have all arrived. */
final class SimBatch implements BatchExecution.Transport {
    private final List<JsonObject> items;
    private final List<JsonObject> results = new ArrayList<>();
    private final Promise<List<JsonObject>> complete = Promise.promise();
    private int taken;

    private SimBatch(List<JsonObject> items) {
        this.items = items;
    }

    static Future<List<JsonObject>> run(Gateway gateway, List<JsonObject> items) {
        SimBatch batch = new SimBatch(items);
        gateway.batch(Sender.TRUSTED, operation -> RequestOptions.NONE, null, batch)
                .advance();
        return batch.complete.future();
    }

    @Override
    public BatchItem next() {
        return taken == items.size()
                ? null
                : BatchItem.of(items.get(taken++).toBuffer().getBytes());
    }

    @Override
    public boolean hasRoom() {
        return true;
    }

    @Override
    public void answer(ItemAnswer answer) {
        results.add(new JsonObject(Buffer.buffer(answer.line())));
        if (results.size() == items.size()) {
            complete.complete(results);
        }
    }
}
