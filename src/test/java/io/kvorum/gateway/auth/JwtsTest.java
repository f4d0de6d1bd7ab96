package io.kvorum.gateway.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.access.Account;
import io.kvorum.access.Accounts;
import io.kvorum.access.AccountsCodec;
import io.kvorum.access.Caller;
import io.kvorum.access.Rights;
import io.kvorum.config.JwtConfig;
import io.kvorum.failure.KvorumException;
import io.kvorum.http.ApiFixture;
import io.kvorum.testing.ManualClock;
import io.kvorum.testing.RawHttp;
import io.kvorum.testing.TestAccounts;
import io.kvorum.text.Sha256;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.net.URL;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens are signed by the JDK here, so that the library is not checked against itself. */
@ExtendWith(VertxExtension.class)
class JwtsTest {
    private static final Base64.Encoder URL = Base64.getUrlEncoder().withoutPadding();
    private static final String INVALID_TOKEN = "Bearer realm=\"kvorum\", error=\"invalid_token\"";
    private static final String SERVICE_ACCOUNT = "system:serviceaccount:shop:";
    private static Vertx vertx;
    private static KeyPair rsa;
    private static KeyPair ec;

    private final ManualClock clock = new ManualClock();
    private Jwts jwts = taking("kvorum", jwks());

    @BeforeAll
    static void makeKeys(Vertx provided) throws GeneralSecurityException {
        vertx = provided;
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
        generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        ec = generator.generateKeyPair();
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
        Signature signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSAinP1363Format");
        return signed(isRsa ? "RS256" : "ES256", pair, signature, claims);
    }

    private static String signed(String algorithm, KeyPair pair, Signature signature, JsonObject claims)
            throws GeneralSecurityException {
        String text = unsigned(algorithm, claims);
        signature.initSign(pair.getPrivate());
        signature.update(text.getBytes(UTF_8));
        return text + "." + URL.encodeToString(signature.sign());
    }

    private Caller caller(String token, String address) {
        return jwts.caller(token, Sha256.newDigest().digest(token.getBytes(UTF_8)), address, Need.READ);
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

    @ParameterizedTest
    @ValueSource(strings = {"RS384", "RS512", "PS256", "PS384", "PS512"})
    void an_rsa_key_serves_every_algorithm_unless_it_names_one(String algorithm) throws GeneralSecurityException {
        int bits = Integer.parseInt(algorithm.substring(2));
        boolean isPss = algorithm.startsWith("PS");
        Signature signature = Signature.getInstance(isPss ? "RSASSA-PSS" : "SHA" + bits + "withRSA");
        if (isPss) {
            signature.setParameter(
                    new PSSParameterSpec("SHA-" + bits, "MGF1", new MGF1ParameterSpec("SHA-" + bits), bits / 8, 1));
        }
        String token = signed(algorithm, rsa, signature, claims());
        assertThat(caller(token).name()).isEqualTo("ann");

        jwts.take(vertx, jwks().replace("\"kid\":\"one\"", "\"kid\":\"one\",\"alg\":null"));
        assertThat(caller(token).name()).isEqualTo("ann");

        jwts.take(vertx, jwks().replace("\"kid\":\"one\"", "\"kid\":\"one\",\"alg\":\"RS256\""));
        assertRefused(token, "not signed by any key");
    }

    @ParameterizedTest
    @CsvSource({"P-256, 256, 32", "P-384, 384, 48", "P-521, 512, 66"})
    void a_key_on_a_curve_needs_no_algorithm(String curve, int hashBits, int bytes) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp" + curve.substring(2) + "r1"));
        KeyPair pair = generator.generateKeyPair();
        takeKey(JsonObject.of(
                "kty", "EC", "crv", curve, "x", tail(pair, 2 * bytes, bytes), "y", tail(pair, bytes, bytes)));
        Signature signature = Signature.getInstance("SHA" + hashBits + "withECDSAinP1363Format");

        assertThat(caller(signed("ES" + hashBits, pair, signature, claims())).name())
                .isEqualTo("ann");
    }

    @Test
    void an_ed25519_key_needs_no_algorithm() throws GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        takeKey(JsonObject.of("kty", "OKP", "crv", "Ed25519", "x", tail(pair, 32, 32)));

        assertThat(caller(signed("EdDSA", pair, Signature.getInstance("Ed25519"), claims()))
                        .name())
                .isEqualTo("ann");
    }

    private void takeKey(JsonObject jwk) {
        jwts.take(vertx, JsonObject.of("keys", JsonArray.of(jwk)).encode());
    }

    /** The encoding of a public key ends with its coordinates. */
    private static String tail(KeyPair pair, int fromEnd, int length) {
        byte[] encoded = pair.getPublic().getEncoded();
        return URL.encodeToString(
                Arrays.copyOfRange(encoded, encoded.length - fromEnd, encoded.length - fromEnd + length));
    }

    @Test
    void a_token_ends_with_its_key() throws GeneralSecurityException {
        String token = signed(rsa, claims());
        jwts.take(vertx, pem(ec) + pem(rsa));
        assertThat(caller(token)).isEqualTo(caller(signed(ec, claims())));

        jwts.take(vertx, pem(ec));

        assertRefused(token, "not signed by any key");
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
            assertRefused(forged, "not signed by any key");
        }
    }

    @Test
    void a_key_that_the_library_passes_over_lets_nobody_in() throws GeneralSecurityException {
        jwts.take(
                vertx,
                jwks().replace("\"keys\":[", "\"keys\":[{\"kty\":\"EC\",\"crv\":\"P-256\",\"x\":\"!\",\"y\":\"!\"},"));

        assertRefused(signed(ec, claims()), "not signed by any key");
        assertRefused(unsigned("ES256", claims()), "not signed by any key");
    }

    @Test
    void a_source_of_forgeries_has_no_more_checked_for_a_while() throws GeneralSecurityException {
        String known = signed(rsa, claims());
        String fresh = signed(rsa, claims().put("sub", "bob"));
        Caller ann = caller(known);
        for (int i = 0; i < 20; i++) {
            assertRefused("a.b." + i, "not signed by any key");
        }

        assertRefused(fresh, "Too many failed logins");
        assertThat(caller(known)).isEqualTo(ann);
        assertThat(caller(fresh, "127.0.0.2").name()).isEqualTo("bob");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "scope",
                "realm_access.roles",
                "https://example.com/rights",
                "resource_access.kv.example.com.roles",
                "kubernetes.io.a.b"
            })
    void rights_stand_where_the_provider_puts_them(String claim) throws GeneralSecurityException {
        jwts = taking(claim, jwks());
        JsonObject claims = claims().put("scope", "openid write:a")
                .put("realm_access", JsonObject.of("roles", JsonArray.of("write:a")))
                .put("https://example.com/rights", "write:a")
                .put(
                        "resource_access",
                        JsonObject.of(
                                "kv",
                                JsonObject.of("roles", "admin"),
                                "kv.example.com",
                                JsonObject.of("roles", "write:a")))
                .put("kubernetes.io", JsonObject.of("a.b", "write:a"));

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

    private ApiFixture nodeWith(Path directory, Account... accounts) {
        clock.setWallMillis(System.currentTimeMillis() + 3_600_000);
        return ApiFixture.serving(
                "access.accountsFile="
                        + TestAccounts.write(
                                directory.resolve("accounts"), AccountsCodec.encode(new Accounts(List.of(accounts)))),
                "jwt.keysFile=" + TestAccounts.write(directory.resolve("jwks"), jwks()),
                "jwt.issuer=https://id.example",
                "jwt.audience=store");
    }

    private static RawHttp.Response metrics(ApiFixture api, String token) {
        return api.sendBytes("GET", "/metrics", null, "Authorization", "Bearer " + token);
    }

    @Test
    void a_good_token_at_the_wrong_time_is_an_invalid_token_but_no_failed_login(@TempDir Path directory)
            throws GeneralSecurityException {
        try (ApiFixture api = nodeWith(directory)) {
            Map<String, String> tokens = Map.of(
                    "expired", signed(rsa, claims().put("exp", 1_000)),
                    "not_yet_valid", signed(rsa, claims().put("nbf", clock.wallMillis() / 1_000)));
            tokens.forEach((fault, token) -> {
                for (int i = 0; i < 40; i++) {
                    RawHttp.Response answer = metrics(api, token);
                    assertThat(answer.status()).isEqualTo(401);
                    assertThat(answer.header("WWW-Authenticate")).isEqualTo(INVALID_TOKEN);
                    assertThat(answer.json().getString("tokenFault")).isEqualTo(fault);
                }
            });

            assertThat(metrics(api, "a.b.c").header("WWW-Authenticate")).isEqualTo(INVALID_TOKEN);
            assertThat(metrics(api, "kvt_wrong").header("WWW-Authenticate")).isEqualTo(INVALID_TOKEN);
            assertThat(api.sendBytes("GET", "/metrics", null).header("WWW-Authenticate"))
                    .isEqualTo("Bearer realm=\"kvorum\"");
        }
    }

    private static Account ofSubject(String name, String right) {
        return new Account(name, null, null, SERVICE_ACCOUNT + name, Rights.of(List.of(right)), null, false, null);
    }

    @Test
    void the_account_of_a_subject_decides_its_rights_whatever_the_token_claims(@TempDir Path directory)
            throws GeneralSecurityException {
        try (ApiFixture api = nodeWith(
                directory,
                ofSubject("probe", "monitor"),
                ofSubject("cart", "read:cart/"),
                ofSubject("old", "monitor").revokedBy("ann"))) {
            JsonObject probe = claims().put("sub", SERVICE_ACCOUNT + "probe").putNull("kvorum");
            assertThat(metrics(api, signed(rsa, probe)).status()).isEqualTo(200);
            assertThat(metrics(api, signed(ec, probe)).status()).isEqualTo(401);
            assertThat(metrics(api, signed(rsa, probe.copy().put("exp", 1_000))).status())
                    .isEqualTo(401);
            assertThat(metrics(api, signed(rsa, probe.copy().put("sub", "probe")))
                            .status())
                    .isEqualTo(403);

            assertThat(metrics(api, signed(rsa, claims())).status()).isEqualTo(200);
            assertThat(metrics(api, signed(rsa, claims().put("sub", SERVICE_ACCOUNT + "cart")))
                            .text())
                    .contains("Account \\\"cart\\\" does not have monitor permission");
            RawHttp.Response revoked = metrics(api, signed(rsa, claims().put("sub", SERVICE_ACCOUNT + "old")));
            assertThat(revoked.text()).contains("Account \\\"old\\\" has been revoked");
            assertThat(revoked.header("WWW-Authenticate")).isEqualTo(INVALID_TOKEN);
        }
    }
}
