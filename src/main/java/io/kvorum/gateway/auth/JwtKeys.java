package io.kvorum.gateway.auth;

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

/** The public keys of an identity provider, which tell whether it has signed a JWT. Immutable. */
final class JwtKeys {
    private static final Pattern PEM =
            Pattern.compile("-----BEGIN (PUBLIC KEY|CERTIFICATE)-----[^-]+-----END \\1-----");
    private static final Map<String, String> BY_CURVE =
            Map.of("P-256", "ES256", "P-384", "ES384", "P-521", "ES512", "Ed25519", "EdDSA");
    private static final List<String> RSA_ALGORITHMS = List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512");
    /** Of public keys alone: with {@code none} or a shared secret, whoever can check a token can make one. */
    private static final List<String> ALGORITHMS = Stream.concat(
                    RSA_ALGORITHMS.stream(), BY_CURVE.values().stream().sorted())
            .toList();

    /** @param id null when the key has none */
    private record Key(String algorithm, String id, JWTAuth verifier) {}

    private final List<Key> keys = new ArrayList<>();

    /**
     * Reads a JWKS or PEM.
     *
     * @throws IllegalArgumentException with what is wrong, as the end of a sentence about the file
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
            return new JsonObject(text)
                    .getJsonArray("keys", new JsonArray()).stream()
                            .map(JsonObject.class::cast)
                            .toList();
        } catch (DecodeException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "the file is not a valid JWKS; expected JSON like {\"keys\": [{\"kty\": …}]}");
        }
    }

    /** Providers list keys for encryption too. A key that names no algorithm serves all that it fits. */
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

    /** PEM names no algorithm, so the key serves all that it fits. */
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

    /** For the signature alone: a token is kept once it is checked, so its times are judged with every request. */
    private static Optional<JWTAuth> verifier(Vertx vertx, JWTAuthOptions key) {
        try {
            return Optional.of(JWTAuth.create(vertx, key.setJWTOptions(new JWTOptions().setIgnoreExpiration(true))));
        } catch (RuntimeException unfit) {
            return Optional.empty();
        }
    }

    /** The claims of a token that one of the keys has signed; else null. */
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
                            // With keys in memory the answer is there at once.
                            .anyMatch(key -> key.verifier()
                                    .authenticate(new TokenCredentials(token))
                                    .succeeded());
            return isSigned ? decoded(parts[1]) : null;
        } catch (RuntimeException malformed) {
            return null;
        }
    }

    private static JsonObject decoded(String part) {
        return new JsonObject(Buffer.buffer(Base64.getUrlDecoder().decode(part)));
    }
}
