package io.kvorum.gateway.auth;

import io.kvorum.access.Audit;
import io.kvorum.access.Caller;
import io.kvorum.access.Rights;
import io.kvorum.access.Strikes;
import io.kvorum.config.JwtConfig;
import io.kvorum.config.Libraries;
import io.kvorum.port.Clock;
import io.kvorum.text.Sha256;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Authenticates callers by the JWTs of an identity provider. Verifying a signature takes as long as ten to a hundred
 * requests, so the result is cached under the token's SHA-256. Callable from any thread.
 */
final class Jwts {
    private static final int MAX_KEPT = 10_000;
    private static final int MAX_FORGERIES = 20;
    private static final long FORGIVEN_MILLIS = 100;
    private static final int DIGEST_DIGITS = 6;

    private final JwtConfig config;
    private final Clock clock;
    private final long leewayMillis;
    private final Strikes forgeries;
    /** The LRU cache of verdicts, with the most recently used last. */
    private final Map<ByteBuffer, Verdict> kept = new LinkedHashMap<>(16, 0.75f, true);

    private JwtKeys keys;
    private volatile String digest;

    /**
     * The cached result of verifying a token.
     *
     * @param fault why the token is invalid regardless of the time; null if it is not
     */
    private record Verdict(Caller caller, double fromMillis, double untilMillis, String fault) {
        static Verdict refused(String fault) {
            return new Verdict(null, 0, 0, fault);
        }
    }

    /** @param leewayMillis how far the provider's clock may differ from this node's */
    Jwts(JwtConfig config, Clock clock, long leewayMillis) {
        this.config = config;
        this.clock = clock;
        this.leewayMillis = leewayMillis;
        this.forgeries = new Strikes(clock, MAX_FORGERIES, FORGIVEN_MILLIS);
    }

    /** Replaces the keys with those in the given file content, and clears the cache. */
    void take(Vertx vertx, String file) {
        Libraries.requireForJwts();
        JwtKeys read = new JwtKeys(vertx, file);
        synchronized (this) {
            keys = read;
            kept.clear();
        }
        digest = Sha256.hex(String.join(
                        "\n", config.issuer(), config.audience(), config.rightsClaim(), file.replaceAll("\\s", "")))
                .substring(0, DIGEST_DIGITS);
        Audit.event("jwt_keys_read", "digest", digest);
    }

    String digest() {
        return digest;
    }

    /**
     * Returns the caller that a token stands for: its {@code sub}, with the rights that it claims.
     *
     * @param address the IP address that the token came from
     * @throws io.kvorum.failure.KvorumException UNAUTHENTICATED or TOO_MANY_FAILED_LOGINS
     */
    synchronized Caller caller(String token, byte[] sha256, String address, Need need) {
        Verdict verdict =
                kept.computeIfAbsent(ByteBuffer.wrap(sha256), first -> check(token, FailedLogins.source(address)));
        if (kept.size() > MAX_KEPT) {
            kept.remove(kept.keySet().iterator().next());
        }
        if (verdict.fault() != null) {
            throw TokenFault.INVALID.refusal(need, "The JWT " + verdict.fault());
        }
        long now = clock.wallMillis();
        if (now - leewayMillis >= verdict.untilMillis()) {
            throw TokenFault.EXPIRED.refusal(
                    need, "The JWT for user \"" + verdict.caller().name() + "\" has expired; request a new one");
        }
        if (now + leewayMillis < verdict.fromMillis()) {
            throw TokenFault.NOT_YET_VALID.refusal(
                    need,
                    "The JWT is not valid yet (nbf claim). Check the clocks on the node and the identity provider");
        }
        return verdict.caller();
    }

    private Verdict check(String token, String source) {
        if (forgeries.isOut(source)) {
            throw FailedLogins.tooMany(", so the JWT was not verified. Retry in a second");
        }
        JsonObject claims = keys.claims(token);
        if (claims == null) {
            forgeries.add(source);
            return Verdict.refused("is malformed, or is not signed by any key in jwt.keysFile");
        }
        if (!config.issuer().equals(claims.getValue("iss"))) {
            return Verdict.refused("has the wrong issuer; its iss claim must be " + config.issuer());
        }
        Object audience = claims.getValue("aud");
        if (!config.audience().equals(audience)
                && !(audience instanceof JsonArray all && all.contains(config.audience()))) {
            return Verdict.refused("has the wrong audience; its aud claim must include " + config.audience());
        }
        if (!(claims.getValue("exp") instanceof Number until
                && claims.getValue("nbf", 0) instanceof Number from
                && claims.getValue("sub") instanceof String subject)) {
            return Verdict.refused("must have the claims sub (subject) and exp (expiry as Unix time)");
        }
        Caller caller = new Caller(Caller.Kind.JWT, subject, Rights.of(words(claim(claims, config.rightsClaim()))));
        return new Verdict(caller, from.doubleValue() * 1_000, until.doubleValue() * 1_000, null);
    }

    /**
     * Returns the claim at a path, or null if there is none. A dot may select a nested object or be part of a name, as
     * in {@code resource_access.kv.example.com.roles}. The whole path is tried as one name first, and then split at
     * each dot from the left.
     */
    private static Object claim(JsonObject claims, String path) {
        if (claims.containsKey(path)) {
            return claims.getValue(path);
        }
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            Object found = claims.getValue(path.substring(0, dot)) instanceof JsonObject inner
                    ? claim(inner, path.substring(dot + 1))
                    : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** The words of a claim, which is an array or, like {@code scope}, a space-separated string. */
    private static List<String> words(Object claim) {
        if (claim instanceof JsonArray array) {
            return array.stream()
                    .filter(String.class::isInstance)
                    .map(String.class::cast)
                    .toList();
        }
        return claim instanceof String text ? List.of(text.split(" ", -1)) : List.of();
    }
}
