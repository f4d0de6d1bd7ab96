package io.kvorum.gateway.auth;

import io.kvorum.runtime.PlainJson;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.auth.JWTOptions;
import io.vertx.ext.auth.PubSecKeyOptions;
import io.vertx.ext.auth.authentication.TokenCredentials;
import io.vertx.ext.auth.jwt.JWTAuth;
import io.vertx.ext.auth.jwt.JWTAuthOptions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The public keys of an identity provider, used to verify the signatures of its JWTs. Immutable. */
final class JwtKeys {
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (PUBLIC KEY|CERTIFICATE)-----[^-]+-----END \\1-----");
    private static final Map<String, String> BY_CURVE =
            Map.of("P-256", "ES256", "P-384", "ES384", "P-521", "ES512", "Ed25519", "EdDSA");
    private static final List<String> RSA_ALGORITHMS = List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512");
    /**
     * Public-key algorithms only. With {@code none} or a shared secret, any party that can verify a token can also
     * forge one.
     */
    private static final List<String> ALGORITHMS = Stream.concat(
                    RSA_ALGORITHMS.stream(), BY_CURVE.values().stream().sorted())
            .toList();

    /** @param id null when the key has none */
    private record Key(String algorithm, String id, JWTAuth verifier) {}

    private final List<Key> keys = new ArrayList<>();

    /**
     * Reads the keys from JWKS or PEM text.
     *
     * @throws IllegalArgumentException if the text is unusable; the message completes a sentence about the file
     */
    JwtKeys(Vertx vertx, String text) {
        if (text.strip().startsWith("{")) {
            jwks(text).forEach(jwk -> addJwk(vertx, jwk));
        } else {
            PEM.matcher(text).results().forEach(pem -> addPem(vertx, pem.group()));
        }
        if (keys.isEmpty()) {
            throw new IllegalArgumentException(
                    "the file contains no supported public key for verifying JWTs. Use your identity provider's JWKS,"
                            + " or a PEM public key or certificate. Supported algorithms: "
                            + String.join(", ", ALGORITHMS));
        }
    }

    private static List<JsonObject> jwks(String text) {
        try {
            return PlainJson.object(Buffer.buffer(text)).getJsonArray("keys", new JsonArray()).stream()
                    .map(JsonObject.class::cast)
                    .toList();
        } catch (DecodeException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "the file is not a valid JWKS; expected JSON like {\"keys\": [{\"kty\": …}]}");
        }
    }

    /**
     * Adds a JWK, unless it is one of the encryption keys that providers also list. A key that names no algorithm
     * serves all that it fits.
     */
    private void addJwk(Vertx vertx, JsonObject jwk) {
        boolean hasKey = jwk.containsKey("n") || jwk.containsKey("x");
        if (!hasKey || !allows(jwk, "use", "sig")) {
            return;
        }
        for (String algorithm : fittingAlgorithms(jwk)) {
            if (allows(jwk, "alg", algorithm)) {
                JsonObject bare = new JsonObject().put("alg", algorithm).put("use", "sig");
                Stream.of("kty", "crv", "n", "e", "x", "y")
                        .filter(member -> jwk.getValue(member) != null)
                        .forEach(member -> bare.put(member, jwk.getValue(member)));
                verifier(vertx, new JWTAuthOptions().addJwk(bare))
                        .ifPresent(verifier -> keys.add(new Key(algorithm, jwk.getString("kid"), verifier)));
            }
        }
    }

    private static boolean allows(JsonObject jwk, String member, String value) {
        return jwk.getValue(member) == null || value.equals(jwk.getValue(member));
    }

    private static List<String> fittingAlgorithms(JsonObject jwk) {
        return "RSA".equals(jwk.getValue("kty"))
                ? RSA_ALGORITHMS
                : Stream.ofNullable(BY_CURVE.get(String.valueOf(jwk.getValue("crv"))))
                        .toList();
    }

    /** Adds a PEM key for every algorithm that it fits, because PEM names no algorithm. */
    private void addPem(Vertx vertx, String pem) {
        for (String algorithm : ALGORITHMS) {
            verifier(
                            vertx,
                            new JWTAuthOptions()
                                    .addPubSecKey(new PubSecKeyOptions()
                                            .setAlgorithm(algorithm)
                                            .setBuffer(pem)))
                    .ifPresent(verifier -> keys.add(new Key(algorithm, null, verifier)));
        }
    }

    /**
     * Creates a verifier that ignores expiry. A verified token is cached, so its validity period is checked separately
     * on every request.
     */
    private static Optional<JWTAuth> verifier(Vertx vertx, JWTAuthOptions key) {
        try {
            return Optional.of(JWTAuth.create(vertx, key.setJWTOptions(new JWTOptions().setIgnoreExpiration(true))));
        } catch (RuntimeException unfit) {
            return Optional.empty();
        }
    }

    /** Returns the token's claims if one of the keys signed it, and null otherwise. */
    JsonObject claims(String token) {
        String[] parts = token.split("\\.", -1);
        try {
            JsonObject header = decoded(parts[0]);
            String id = header.getString("kid");
            boolean isSigned = parts.length == 3
                    && !parts[2].isEmpty()
                    && !header.containsKey("crit")
                    && keys.stream()
                            .filter(key -> key.algorithm().equals(header.getString("alg")))
                            .filter(key -> id == null || key.id() == null || id.equals(key.id()))
                            // The keys are in memory, so the future is already complete.
                            .anyMatch(key -> key.verifier()
                                    .authenticate(new TokenCredentials(token))
                                    .succeeded());
            return isSigned ? decoded(parts[1]) : null;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    private static JsonObject decoded(String part) {
        return PlainJson.object(Buffer.buffer(Base64.getUrlDecoder().decode(part)));
    }
}
