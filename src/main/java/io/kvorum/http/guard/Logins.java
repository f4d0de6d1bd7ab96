package io.kvorum.http.guard;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.kvorum.access.Account;
import io.kvorum.access.Caller;
import io.kvorum.access.Certified;
import io.kvorum.access.Tokens;
import io.kvorum.port.Clock;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.security.MessageDigest;

/** Finds the account of a request: that of its token, else that of its certificate. Used on one event loop. */
final class Logins {
    private static final String BEARER = "Bearer ";

    private final AccessControl control;
    private final Clock clock;
    private final MessageDigest digest = Tokens.newDigest();

    Logins(AccessControl control, Clock clock) {
        this.control = control;
        this.clock = clock;
    }

    /**
     * The account; null when the request names none.
     *
     * @param certified null without a certificate
     * @throws KvorumException UNAUTHENTICATED when it names one that does not hold, or TOO_MANY_FAILED_LOGINS
     */
    Caller caller(HttpServerRequest request, Certified certified, Need need) {
        String header = request.headers().get(HttpHeaders.AUTHORIZATION);
        if (header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
            return ofToken(request, header.substring(BEARER.length()).strip(), need);
        }
        Account account = certified == null ? null : control.accounts().ofCertificate(certified.commonName());
        return account == null ? null : valid(account, Caller.Kind.CERTIFICATE, need);
    }

    private Caller ofToken(HttpServerRequest request, String token, Need need) {
        byte[] sha256 = digest.digest(token.getBytes(ISO_8859_1));
        Account account = control.accounts().ofToken(sha256);
        if (account != null) {
            return valid(account, Caller.Kind.TOKEN, need);
        }
        if (control.jwts() != null && token.indexOf('.') >= 0) {
            return control.jwts().caller(token, sha256, request.remoteAddress().hostAddress(), need);
        }
        throw need.unauthenticated(
                "This node knows no such token: see that it is whole, and that the accounts have been copied to every node");
    }

    private Caller valid(Account account, Caller.Kind kind, Need need) {
        if (account.revoked()) {
            throw need.unauthenticated("The account " + account.name() + " is revoked; ask the operator for a new one");
        }
        if (account.expires() != null && account.hasExpired(clock.wallMillis())) {
            throw need.unauthenticated("The account " + account.name() + " expired at " + account.expires()
                    + "; ask the operator for a new one");
        }
        return new Caller(kind, account.name(), account.rights());
    }
}
