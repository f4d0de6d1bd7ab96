package io.kvorum.http.guard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.access.Caller;
import io.kvorum.access.Rights;
import io.kvorum.access.Tokens;
import io.kvorum.config.JwtConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.testing.Futures;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.TestAccounts;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URL;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens are signed by the JDK here, so that the library is not checked against itself. */
class JwtsTest {
    private static final Base64.Encoder URL = Base64.getUrlEncoder().withoutPadding();
    private static Vertx vertx;
    private static KeyPair rsa;
    private static KeyPair ec;

    private final ManualClock clock = new ManualClock();
    private Jwts jwts = taking("kvorum", jwks());

    @BeforeAll
    static void makeKeys() throws GeneralSecurityException {
        vertx = Vertx.vertx();
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
        generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        ec = generator.generateKeyPair();
    }

    @AfterAll
    static void close() {
        Futures.await(vertx.close());
    }

    private Jwts taking(String claim, String keys) {
        Jwts made = new Jwts(new JwtConfig("keys", "https://id.example", "store", claim), clock, 1_000);
        made.take(vertx, keys);
        return made;
    }

    /** Without an algorithm, and beside keys for other things, as providers publish it. */
    private static String jwks() {
        JsonObject key = JsonObject.of(
                "kty",
                "RSA",
                "kid",
                "one",
                "e",
                "AQAB",
                "n",
                URL.encodeToString(((RSAPublicKey) rsa.getPublic()).getModulus().toByteArray()));
        return JsonObject.of(
                        "keys",
                        JsonArray.of(
                                key.copy().put("use", "enc").put("kid", "two"),
                                JsonObject.of("kty", "oct", "alg", "HS256", "k", "c2VjcmV0"),
                                key))
                .encode();
    }

    private static String pem(KeyPair pair) {
        return "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
    }

    private JsonObject claims() {
        return new JsonObject()
                .put("iss", "https://id.example")
                .put("aud", JsonArray.of("mail", "store"))
                .put("sub", "ann")
                .put("exp", clock.wallMillis() / 1_000 + 60)
                .put("kvorum", JsonArray.of("read:shop/", "monitor", "other", 7));
    }

    private static String unsigned(String algorithm, JsonObject claims) {
        return URL.encodeToString(
                        JsonObject.of("alg", algorithm, "kid", "one").toBuffer().getBytes()) + "."
                + URL.encodeToString(claims.toBuffer().getBytes());
    }

    private static String signed(KeyPair pair, JsonObject claims) throws GeneralSecurityException {
        boolean isRsa = pair.getPublic() instanceof RSAPublicKey;
        String text = unsigned(isRsa ? "RS256" : "ES256", claims);
        Signature signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
        signature.initSign(pair.getPrivate());
        signature.update(text.getBytes(UTF_8));
        return text + "." + URL.encodeToString(signature.sign());
    }

    private Caller caller(String token, String address) {
        return jwts.caller(token, Tokens.newDigest().digest(token.getBytes(UTF_8)), address, Need.READ);
    }

    private Caller caller(String token) {
        return caller(token, "127.0.0.1");
    }

    private void assertRefused(String token, String why) {
        assertThatThrownBy(() -> caller(token))
                .isInstanceOf(KvorumException.class)
                .hasMessageContaining(why);
    }

    @Test
    void a_token_holds_from_its_beginning_to_its_end() throws GeneralSecurityException {
        String token = signed(rsa, claims().put("nbf", clock.wallMillis() / 1_000 + 30));
        assertRefused(token, "not valid yet");
        clock.advanceMillis(30_000);
        assertThat(caller(token))
                .isEqualTo(new Caller(Caller.Kind.JWT, "ann", Rights.of(List.of("read:shop/", "monitor"))));
        clock.advanceMillis(31_000);
        assertRefused(token, "expired");
    }

    @Test
    void a_token_ends_with_its_key() throws GeneralSecurityException {
        String token = signed(rsa, claims());
        jwts.take(vertx, pem(ec) + pem(rsa));
        assertThat(caller(token)).isEqualTo(caller(signed(ec, claims())));

        jwts.take(vertx, pem(ec));

        assertRefused(token, "none of the keys");
    }

    @ParameterizedTest
    @ValueSource(strings = {"iss", "aud", "exp", "sub"})
    void a_claim_that_is_missing_or_wrong_is_named(String claim) throws GeneralSecurityException {
        JsonObject without = claims();
        without.remove(claim);
        assertRefused(signed(rsa, without), claim);
        assertRefused(signed(rsa, claims().put(claim, claim.equals("sub") ? 7 : "other")), "The JWT");
    }

    @Test
    void forgeries_are_refused() throws GeneralSecurityException {
        jwts.take(vertx, pem(rsa) + pem(ec));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(pem(rsa).getBytes(UTF_8), "HmacSHA256"));
        String shared = unsigned("HS256", claims());
        String good = signed(rsa, claims());

        for (String forged : List.of(
                unsigned("none", claims()) + ".",
                unsigned("RS256", claims()),
                unsigned("RS256", claims()) + ".",
                shared + "." + URL.encodeToString(mac.doFinal(shared.getBytes(UTF_8))),
                unsigned("ES256", claims()) + "." + URL.encodeToString(new byte[64]),
                unsigned("RS256", claims().put("sub", "eve")) + good.substring(good.lastIndexOf('.')),
                "..",
                "a.b.c")) {
            assertRefused(forged, "none of the keys");
        }
    }

    @Test
    void a_key_that_the_library_passes_over_lets_nobody_in() throws GeneralSecurityException {
        jwts.take(
                vertx,
                jwks().replace("\"keys\":[", "\"keys\":[{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"!\",\"y\":\"!\"},"));

        assertRefused(signed(ec, claims()), "none of the keys");
        assertRefused(unsigned("ES256", claims()), "none of the keys");
    }

    @Test
    void a_source_of_forgeries_has_no_more_checked_for_a_while() throws GeneralSecurityException {
        String known = signed(rsa, claims());
        String fresh = signed(rsa, claims().put("sub", "bob"));
        Caller ann = caller(known);
        for (int i = 0; i < 20; i++) {
            assertRefused("a.b." + i, "none of the keys");
        }

        assertRefused(fresh, "Too many logins");
        assertThat(caller(known)).isEqualTo(ann);
        assertThat(caller(fresh, "127.0.0.2").name()).isEqualTo("bob");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scope", "realm_access.roles", "https://example.com/rights"})
    void rights_stand_where_the_provider_puts_them(String claim) throws GeneralSecurityException {
        jwts = taking(claim, jwks());
        JsonObject claims = claims().put("scope", "openid write:a")
                .put("realm_access", JsonObject.of("roles", JsonArray.of("write:a")))
                .put("https://example.com/rights", "write:a");

        assertThat(caller(signed(rsa, claims)).rights().words()).containsExactly("write:a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "{\"keys\":[]}",
                "{\"keys\":[7]}",
                "{\"keys\":[{\"kty\":\"RSA\"}]}",
                "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----"
            })
    void a_file_without_a_key_is_refused(String file) {
        assertThatThrownBy(() -> jwts.take(vertx, file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("JWKS");
    }

    @Test
    void a_node_with_a_provider_and_no_file_of_accounts_asks_for_a_token(@TempDir Path directory)
            throws GeneralSecurityException {
        clock.setWallMillis(System.currentTimeMillis() + 3_600_000);
        try (ApiFixture api = ApiFixture.serving(
                "jwt.keysFile=" + TestAccounts.write(directory.resolve("jwks"), jwks()),
                "jwt.issuer=https://id.example",
                "jwt.audience=store")) {
            String bearer = "Bearer " + signed(rsa, claims().put("iat", clock.wallMillis() / 1_000));
            assertThat(api.sendBytes("GET", "/metrics", null).status()).isEqualTo(401);
            assertThat(api.sendBytes("GET", "/metrics", null, "Authorization", bearer)
                            .status())
                    .isEqualTo(200);
            assertThat(api.sendBytes("GET", "/kv/other", null, "Authorization", bearer)
                            .status())
                    .isEqualTo(403);
        }
    }
}
