package io.kvorum.http;

import io.kvorum.failure.FailureCode;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.console.ConsoleFile;
import io.kvorum.http.console.ConsoleFiles;
import io.kvorum.http.exchange.Accept;
import io.kvorum.http.exchange.Answer;
import io.kvorum.http.exchange.Exchange;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Map;

/** The web console: its files below {@code /console/}, and the redirects that lead a browser there. */
final class ConsoleRoutes {
    private static final String FOLDER = "/console/";

    /** The redirect target. It is relative, so that it also works when a proxy serves the node under a path prefix. */
    private static final String LOCATION = "console/";

    /**
     * Security headers. The page shows users' keys and values and holds a token, so only its own files may run in it.
     */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin");

    private final boolean isOn;
    private final ConsoleFiles files = new ConsoleFiles();

    ConsoleRoutes(boolean isOn) {
        this.isOn = isOn;
    }

    boolean isOn() {
        return isOn;
    }

    /** The error for every console request while the console is disabled. */
    static KvorumException turnedOff() {
        return new KvorumException(
                FailureCode.NO_SUCH_ROUTE, "The console is disabled on this node; set http.console=true to enable it");
    }

    /** Whether a request for {@code /} is redirected to the console: only if that is enabled, and a browser sent it. */
    boolean redirects(HttpServerRequest request) {
        return isOn && asksForPage(request);
    }

    private static boolean asksForPage(HttpServerRequest request) {
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return false;
        }
        return Accept.parse(String.join(", ", request.headers().getAll(HttpHeaders.ACCEPT)))
                .listsHtml();
    }

    Future<Answer> get(Exchange exchange) {
        if (!exchange.rawPath().startsWith(FOLDER)) {
            exchange.putHeader(HttpHeaders.LOCATION, LOCATION);
            return Future.succeededFuture(new Answer(302, null, List.of()));
        }
        ConsoleFile file = files.find(exchange.rawPath().substring(FOLDER.length()))
                .orElseThrow(() ->
                        new KvorumException(FailureCode.NO_SUCH_ROUTE, "No such file. The console is at " + FOLDER));
        HEADERS.forEach(exchange::putHeader);
        return Future.succeededFuture(Answer.of(200, file.contentType(), file.content()));
    }
}
