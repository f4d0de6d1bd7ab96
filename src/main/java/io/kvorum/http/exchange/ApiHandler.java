package io.kvorum.http.exchange;

import io.vertx.core.Future;

/** The handler of one method of one path. */
@FunctionalInterface
public interface ApiHandler {
    /**
     * Handles a request. Called on the event loop, before the body has been read.
     *
     * @return the response; a failure, whether thrown or in the future, becomes a problem document
     */
    Future<Answer> handle(Exchange exchange);
}
