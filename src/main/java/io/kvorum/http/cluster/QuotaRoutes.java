package io.kvorum.http.cluster;

import io.kvorum.gateway.Gateway;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.json.JsonBytes;
import io.kvorum.storage.quota.QuotaUsage;
import io.kvorum.storage.quota.Quotas;
import io.vertx.core.Future;
import java.util.function.Supplier;

/** The route {@code /cluster/quotas}, which shows those of this node's quotas that the caller may see. */
public final class QuotaRoutes {
    private final String node;
    private final Supplier<Quotas> quotas;

    public QuotaRoutes(String node, Supplier<Quotas> quotas) {
        this.node = node;
        this.quotas = quotas;
    }

    public Future<Answer> get(Exchange exchange) {
        exchange.requireNoParameters();
        Accept.of(exchange).require(MediaType.JSON_NAME);
        return Future.succeededFuture(Answer.json(JsonBytes.line(json -> {
            json.writeStringField("node", node);
            json.writeArrayFieldStart("quotas");
            for (QuotaUsage usage : Gateway.visibleQuotas(exchange.caller(), quotas.get())) {
                json.writeStartObject();
                json.writeStringField("prefix", usage.quota().prefix());
                json.writeNumberField("usedBytes", usage.usedBytes());
                json.writeNumberField("limitBytes", usage.limitBytes());
                json.writeBooleanField("counting", usage.isCounting());
                json.writeBooleanField("full", usage.isFull());
                json.writeEndObject();
            }
            json.writeEndArray();
        })));
    }
}
