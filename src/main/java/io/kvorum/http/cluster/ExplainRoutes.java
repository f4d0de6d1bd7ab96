package io.kvorum.http.cluster;

import io.kvorum.gateway.Gateway;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.kvorum.http.exchange.MediaType;
import io.kvorum.http.exchange.RequestKeys;
import io.kvorum.request.RequestRules;
import io.vertx.core.Future;

/**
 * The route {@code /cluster/explain/:key}. It shows values, so unlike the other cluster routes it goes through the
 * gateway.
 */
public final class ExplainRoutes {
    private final Gateway gateway;
    private final RequestRules rules;

    public ExplainRoutes(Gateway gateway, RequestRules rules) {
        this.gateway = gateway;
        this.rules = rules;
    }

    public Future<Answer> get(Exchange exchange) {
        String key = RequestKeys.decode(exchange.rawKey(), rules);
        exchange.requireNoParameters();
        Accept.of(exchange).require(MediaType.JSON_NAME);
        boolean writable = gateway.mayWrite(exchange.caller(), key);
        return gateway.explain(exchange.caller(), key).map(told -> Answer.json(ExplainJson.write(told, writable)));
    }
}
